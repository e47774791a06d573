import { type Disk, DiskError } from '../../../env/disk/disk.ts'
import type { Logger } from '../../../env/logger.ts'
import { SEED_RECORD_FILE } from '../../../storage/file-names.ts'
import type { LocalBrokers } from '../../diagnostics/local-broker.ts'
import type { CleanupSettings } from './cleanup-defaults.ts'

const SUBJECT_LINE = /^(\S+) (\S+)$/gm
const HISTORY_PREFIX = '# history '

/** The records that seeds have written to a topic. */
export interface SeededRecords {
  readonly digest: string
  isComplete: boolean
  /** The sum of the topic's log end offsets while it had only these records. Any later record increases that sum. */
  endOffsetSum?: number | undefined
}

export interface SeededTopic {
  /** Undefined until the topic exists. */
  id: string | undefined
  /** The requested or default partition count at the topic's creation. */
  readonly partitions: number
  /** The default replication factor at the topic's creation. */
  readonly replicas: number
  /** The configs that any seed has set. */
  configs: [name: string, value: string][]
  /** The names of the configs that a project file, and not `--seed`, has set last. */
  projectConfigs?: string[]
  records?: SeededRecords | undefined
}

export interface SeededSubject {
  /** The last version that was both a seed's schema and the latest one. */
  version?: number | undefined
  /** The digest of that seed's schemas. */
  digest?: string | undefined
  compatibility?: string | undefined
  /** Set while a start may register a version that is not recorded yet. */
  isPending?: boolean
}

/** A topic with records whose settings may have become stricter without a confirmation. */
export interface KeptTopic {
  /** The settings under which its records were kept, oldest first. */
  settings: CleanupSettings[]
}

export interface AddedClone {
  readonly topic: string
  readonly topicId: string | undefined
  readonly digest: string | undefined
}

/** The effects of all tracked seeds on a data directory. */
export interface SeedHistory {
  /** The topics that had records before the history began. A seed may have written them. */
  readonly olderTopicIds: readonly string[]
  /** The defaults of the last run. Releases up to 0.8.0 recorded fewer. */
  cleanup?: Partial<CleanupSettings> | undefined
  /** Whether every start holds the topics whose settings are stricter. */
  isManaged?: boolean | undefined
  /** By topic ID. */
  kept?: Record<string, KeptTopic> | undefined
  /** The topics of the clones that a running broker has loaded. They are no part of a start's seeds. */
  addedClones?: AddedClone[] | undefined
  readonly topics: Map<string, SeededTopic>
  readonly subjects: Map<string, SeededSubject>
  /** The digest of the seed that created each group. */
  readonly groups: Map<string, string>
}

/**
 * The file in which a data directory records what its startup seeds have applied. It has one line per subject,
 * and one line with the history as JSON, which release 0.6 ignores.
 */
export class SeedRecord {
  /** The last applied schema digests and compatibility levels, by the digest of the subject's name. */
  subjects: Map<string, readonly string[]>
  history: SeedHistory | undefined
  readonly #path: string
  readonly #disk: Disk
  #text: string

  /** @param text the content of another record, in place of the file's */
  constructor({ services: { disk, logs } }: Pick<LocalBrokers, 'services'>, text?: string) {
    this.#disk = disk
    this.#path = `${logs.metadataDirectory.path}/${SEED_RECORD_FILE}`
    this.#text = text ?? disk.readFile(this.#path)?.toString() ?? ''
    const lines = [...this.#text.matchAll(SUBJECT_LINE)]
    this.subjects = new Map(lines.map(([, key, list]) => [key!, list!.split(',')]))
    const history = this.#text.split('\n').find((line) => line.startsWith(HISTORY_PREFIX))
    if (history !== undefined) this.history = this.#parse(history.slice(HISTORY_PREFIX.length))
  }

  /** Returns the content of the file. */
  toText(): string {
    const lines = [...this.subjects].map(([key, list]) => `${key} ${list.join()}\n`)
    if (this.history !== undefined) {
      const json = JSON.stringify(this.history, (_, value) =>
        value instanceof Map ? [...value] : value,
      )
      lines.push(`${HISTORY_PREFIX}${json}\n`)
    }
    return lines.join('')
  }

  /** @throws DiskError */
  save(): void {
    const text = this.toText()
    if (text !== this.#text) this.#disk.replaceFileSync(this.#path, Buffer.from(text))
    this.#text = text
  }

  /** Like {@link save}, for a broker that has started. */
  trySave(logger: Logger): void {
    try {
      this.save()
    } catch (error) {
      // A disk fault from the command line is already active.
      if (!(error instanceof DiskError)) throw error
      logger.warn({ err: error }, 'Failed to record the applied seeds')
    }
  }

  #parse(json: string): SeedHistory {
    try {
      const { topics, subjects, groups, ...others } = JSON.parse(json)
      return {
        ...others,
        topics: new Map(topics),
        subjects: new Map(subjects),
        groups: new Map(groups),
      }
    } catch (error) {
      throw new Error(`${this.#path} is corrupt. Delete it; the topics keep their data`, {
        cause: error,
      })
    }
  }
}
