import { digestOf } from '../../../../env/crypto.ts'
import { DiskError } from '../../../../env/disk/disk.ts'
import { writePrivateFile } from '../../../../env/disk/host-files.ts'
import { NodeDisk } from '../../../../env/disk/node-disk.ts'
import type { Logger } from '../../../../env/logger.ts'
import { parseProperties, propertiesText } from '../../../../protocol/java/properties.ts'
import { DIGESTS_FILE } from '../../../../storage/file-names.ts'

/** Writes private files to a directory that can also contain the user's own files. */
export class GeneratedFiles {
  readonly #disk = new NodeDisk()
  readonly #digests: Map<string, string>
  readonly directory: string
  private readonly logger: Logger

  /** @param directory an absolute path */
  constructor(directory: string, logger: Logger) {
    this.directory = directory
    this.logger = logger
    this.#digests = new Map(parseProperties(this.#read(DIGESTS_FILE)?.toString() ?? ''))
  }

  /**
   * Creates or refreshes a file. If the user has written or edited the existing one, that is renamed first.
   *
   * @returns its path
   */
  write(name: string, data: string | Buffer): string {
    const path = this.#pathOf(name)
    const content = Buffer.from(data)
    if (this.#disk.stat(path) !== undefined && !this.#isGenerated(name, content)) this.#rename(name)
    writePrivateFile(path, content)
    this.#digests.set(name, digestText(content))
    return path
  }

  /** Records the written files, so that the next start can replace them. */
  saveDigests(): void {
    writePrivateFile(this.#pathOf(DIGESTS_FILE), propertiesText(this.#digests))
  }

  #isGenerated(name: string, content: Buffer): boolean {
    const existing = this.#read(name)
    if (existing === undefined) return false
    return existing.equals(content) || this.#digests.get(name) === digestText(existing)
  }

  #rename(name: string): void {
    const path = this.#pathOf(name)
    let number = 1
    while (this.#disk.stat(`${path}.old-${number}`) !== undefined) number++
    this.#disk.rename(path, `${path}.old-${number}`)
    this.logger.warn(
      { startup: true },
      `Renamed ${path} to ${name}.old-${number}, because samsa generates a file with that name. Move it out of the data directory, or delete it`,
    )
  }

  /** Returns undefined if the file is missing or unreadable. */
  #read(name: string): Buffer | undefined {
    try {
      return this.#disk.readFile(this.#pathOf(name))
    } catch (error) {
      if (error instanceof DiskError) return undefined
      throw error
    }
  }

  #pathOf(name: string): string {
    return `${this.directory}/${name}`
  }
}

const digestText = (content: Buffer): string => digestOf('sha256', content).toString('hex')
