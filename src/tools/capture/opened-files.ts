import { yieldToEventLoop } from '../../env/time/scheduler.ts'
import { badRequest, notFound } from '../http/http-error.ts'
import type { Capture } from './capture.ts'
import { CaptureFile, CaptureFileError } from './pcap/capture-file.ts'

/** The oldest file is closed when this limit is exceeded. */
const MAX_FILES = 3
const SLICE_BYTES = 64 * 1024

export interface OpenedFile {
  /** The id to pass as the `file` parameter of the exchange routes. */
  readonly file: number
  readonly name: string
  readonly exchanges: number
  /** Warnings for the user, such as why no exchanges were found. */
  readonly notes: readonly string[]
}

/** A part of a file. A capture can exceed the limit of one request. */
export interface FileChunk {
  readonly name?: string
  /** The id that the first chunk has returned. */
  readonly file?: number
  readonly hasMore?: boolean
}

/** The packet capture files that are open in the console. */
export class OpenedFiles {
  readonly #files = new Map<number, { readonly name: string; readonly content: CaptureFile }>()
  #last = 0

  /** @throws HttpError 400 if the bytes are neither pcap nor pcapng */
  async open(bytes: Buffer, { name = '', file, hasMore }: FileChunk = {}): Promise<OpenedFile> {
    const content = file === undefined ? new CaptureFile() : this.#find(file).content
    try {
      for (let at = 0; at <= bytes.length; at += SLICE_BYTES) {
        content.push(bytes.subarray(at, at + SLICE_BYTES))
        await yieldToEventLoop()
      }
    } catch (error) {
      if (error instanceof CaptureFileError) throw badRequest(error.message, error)
      throw error
    }
    if (!hasMore) {
      content.end()
      content.capture.markStopped()
    }
    if (file === undefined) this.#files.set(++this.#last, { name, content })
    if (this.#files.size > MAX_FILES) this.#files.delete(this.#files.keys().next().value!)
    return this.describe(file ?? this.#last)
  }

  /** @throws HttpError 404 if the file has been evicted by newer ones */
  describe(file: number): OpenedFile {
    const { name, content } = this.#find(file)
    const { exchanges } = content.capture
    const notes = [...content.notes]
    const evicted = (exchanges[0]?.number ?? 1) - 1
    if (evicted > 0) {
      notes.push(
        `The first ${evicted} exchanges are not shown. Use samsa decode to read all of them.`,
      )
    }
    return { file, name, exchanges: exchanges.length, notes }
  }

  /** @throws HttpError 404 if the file has been evicted by newer ones */
  capture(file: number): Capture {
    return this.#find(file).content.capture
  }

  #find(file: number): { readonly name: string; readonly content: CaptureFile } {
    const found = this.#files.get(file)
    if (found === undefined) throw notFound('the capture file is no longer open; open it again')
    return found
  }
}
