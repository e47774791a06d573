import type { Disk } from '../env/disk/disk.ts'
import { parseUuid } from '../protocol/codec/uuid.ts'
import { NO_LEADER } from './client.ts'
import type { QuorumState } from './core/effects.ts'
import type { Done, QuorumStateStore } from './storage.ts'
import { type Membership, NO_DIRECTORY_ID } from './voter-set.ts'

const FILE_NAME = 'quorum-state'

/**
 * Stores the election state as one line of `QuorumStateData` JSON (Kafka's `FileQuorumStateStore`).
 * Version 0 is for static voter sets and version 1 for dynamic ones (KIP-853). Both can be read.
 */
export class QuorumStateFile implements QuorumStateStore {
  readonly #path: string
  private readonly disk: Disk
  private readonly directory: string
  /** Read at each write, for the current version and voters. */
  private readonly membership: Membership

  /** @param directory the absolute path of the metadata log directory */
  constructor(disk: Disk, directory: string, membership: Membership) {
    this.disk = disk
    this.directory = directory
    this.membership = membership
    this.#path = `${directory}/${FILE_NAME}`
  }

  read(): QuorumState | undefined {
    return readQuorumState(this.disk, this.directory)
  }

  write(state: QuorumState, done: Done): void {
    this.disk.replaceFile(this.#path, Buffer.from(this.#format(state)), done)
  }

  #format({ leaderId, epoch, votedKey }: QuorumState): string {
    const { kraftVersion, voters } = this.membership
    const votedId = votedKey?.id ?? -1
    const fields =
      kraftVersion === 0
        ? {
            clusterId: '',
            leaderId,
            leaderEpoch: epoch,
            votedId,
            appliedOffset: 0,
            currentVoters: voters.ids().map((voterId) => ({ voterId })),
            data_version: 0,
          }
        : {
            leaderId,
            leaderEpoch: epoch,
            votedId,
            votedDirectoryId: votedKey?.directoryId ?? NO_DIRECTORY_ID,
            data_version: 1,
          }
    return JSON.stringify(fields)
  }
}

/** @throws Error if the file exists but cannot be read */
export function readQuorumState(disk: Disk, directory: string): QuorumState | undefined {
  const path = `${directory}/${FILE_NAME}`
  const bytes = disk.readFile(path)
  if (!bytes) return undefined
  try {
    return parse(JSON.parse(bytes.toString('utf8')))
  } catch (cause) {
    throw unreadable(path, cause)
  }
}

/**
 * Returns the voter ids in a version 0 `quorum-state`, or undefined if there is no such file. They
 * are informational: the config takes precedence if it is set.
 *
 * @throws Error if the file cannot be read
 */
export function readConfiguredVoterIds(disk: Disk, directory: string): number[] | undefined {
  const path = `${directory}/${FILE_NAME}`
  const bytes = disk.readFile(path)
  if (!bytes) return undefined
  try {
    const json: { currentVoters?: readonly { voterId: number }[] | null } = JSON.parse(
      bytes.toString('utf8'),
    )
    return json.currentVoters?.map(({ voterId }) => voterId)
  } catch (cause) {
    throw unreadable(path, cause)
  }
}

const unreadable = (path: string, cause: unknown): Error =>
  new Error(`${path} cannot be read: ${cause}`, { cause })

function parse(json: Record<string, unknown>): QuorumState {
  const version = json.data_version
  if (version !== 0 && version !== 1) throw new Error(`unsupported data_version ${version}`)
  const int = (name: string, absent: number): number => {
    const value = json[name] ?? absent
    if (!Number.isInteger(value)) throw new Error(`${name} is not an integer`)
    return value as number
  }
  const votedId = int('votedId', -1)
  const directoryId =
    version === 1 ? uuid(String(json.votedDirectoryId ?? NO_DIRECTORY_ID)) : NO_DIRECTORY_ID
  return {
    epoch: int('leaderEpoch', 0),
    leaderId: int('leaderId', NO_LEADER),
    votedKey: votedId < 0 ? undefined : { id: votedId, directoryId },
  }
}

function uuid(text: string): string {
  const parsed = parseUuid(text)
  if (parsed === undefined) throw new Error(`votedDirectoryId ${text} is not a valid UUID`)
  return parsed
}
