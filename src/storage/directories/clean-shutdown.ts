import type { Disk } from '../../env/disk/disk.ts'
import { CLEAN_SHUTDOWN_FILE } from '../file-names.ts'

const FORMAT_VERSION = 0
export const UNKNOWN_BROKER_EPOCH = -1

/**
 * The file that a clean shutdown writes to each log directory. Its broker epoch proves to the controller that
 * no data was lost (KIP-966; Kafka's `CleanShutdownFileHandler`).
 */
export class CleanShutdownFile {
  readonly path: string
  private readonly disk: Disk
  private readonly directory: string

  constructor(disk: Disk, directory: string) {
    this.disk = disk
    this.directory = directory
    this.path = `${directory}/${CLEAN_SHUTDOWN_FILE}`
  }

  get exists(): boolean {
    return this.disk.stat(this.path) !== undefined
  }

  /** Returns -1 if the file is missing, unreadable, or from a Kafka release that stored no epoch. */
  readBrokerEpoch(): number {
    try {
      const text = this.disk.readFile(this.path)?.toString('utf8') ?? ''
      const content = JSON.parse(text) as { brokerEpoch?: unknown } | null
      const epoch = content?.brokerEpoch
      return typeof epoch === 'number' ? epoch : UNKNOWN_BROKER_EPOCH
    } catch {
      return UNKNOWN_BROKER_EPOCH
    }
  }

  write(brokerEpoch: number): void {
    const content = JSON.stringify({ version: FORMAT_VERSION, brokerEpoch })
    this.disk.replaceFileSync(this.path, Buffer.from(content))
  }

  /** Removes the file durably, so that a later crash is detected. */
  remove(): void {
    this.disk.remove(this.path)
    this.disk.syncDirectory(this.directory)
  }
}
