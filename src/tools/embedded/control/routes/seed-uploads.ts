import type { Mutex } from '../../../../util/mutex.ts'
import { Done } from '../../../admin/models.ts'
import { HttpError, notFound, withBadRequestErrors } from '../../../http/http-error.ts'
import { type Route, route } from '../../../http/route.ts'
import { object, text } from '../../../http/schema.ts'
import { bytesOf } from '../../../record-io/values/seed-value.ts'
import { readSeed } from '../../seed/seed-file.ts'
import { memoryStorage, type SeedStorage } from '../../seed/seed-storage.ts'
import type { ControlContext } from '../context.ts'
import { Seeded, SeedUpload } from '../models.ts'

/** Beyond these limits on all uploads together, the oldest are evicted: their clients may have exited. */
const MAX_UPLOADS = 64
const MAX_UPLOAD_BYTES = 2 * 1024 ** 3
/** Counts towards the limit for each chunk, so that empty files are bounded too. */
const CHUNK_OVERHEAD_BYTES = 1024

/** Routes for seeds that have several files, are binary or exceed one request. Paths are only names. */
export function seedUploadRoutes(changeLock: Mutex): readonly Route<ControlContext>[] {
  const uploads = new SeedUploads()
  return [
    route({
      method: 'POST',
      path: '/seed-uploads',
      operationId: 'createSeedUpload',
      summary: 'Start to upload a seed with the files that it names',
      responseSchema: SeedUpload,
      handle: () => ({ id: uploads.create() }),
    }),
    route({
      method: 'POST',
      path: '/seed-uploads/{id}/files',
      operationId: 'uploadSeedFile',
      summary: 'Append bytes to a file of the upload',
      body: object({ path: text('The name of the file in the upload.'), base64: text() }),
      responseSchema: Done,
      handle: async ({ params, body: { path, base64 } }) => {
        const chunk = await withBadRequestErrors(() => bytesOf('base64', { base64 })!)
        uploads.append(params.id!, path, chunk)
        return { done: true }
      },
    }),
    route({
      method: 'POST',
      path: '/seed-uploads/{id}/apply',
      operationId: 'applySeedUpload',
      summary: 'Add the uploaded seed to the existing data, and delete the upload',
      body: object(
        { path: text('The name of the seed file in the upload.') },
        { topic: text('The default topic for the records of a data file.') },
      ),
      responseSchema: Seeded,
      handle: async ({ context: { content }, params, body: { path, topic } }) => {
        const storage = uploads.take(params.id!)
        const seed = await withBadRequestErrors(() => readSeed(path, storage, topic))
        const warnings = await changeLock.run(() => withBadRequestErrors(() => content.seed(seed)))
        return { done: true, ...(warnings.length === 0 ? {} : { warnings }) }
      },
    }),
  ]
}

interface Upload {
  /** The chunks by path. */
  readonly files: Map<string, Buffer[]>
  bytes: number
}

/** Stores unfinished uploads by id. */
export class SeedUploads {
  readonly #uploads = new Map<string, Upload>()
  #lastId = 0
  private readonly maxBytes

  constructor(maxBytes = MAX_UPLOAD_BYTES) {
    this.maxBytes = maxBytes
  }

  create(): string {
    const id = String(++this.#lastId)
    this.#uploads.set(id, { files: new Map(), bytes: 0 })
    this.#evict()
    return id
  }

  /** @throws HttpError 404 or 413 */
  append(id: string, path: string, chunk: Buffer): void {
    const upload = this.#get(id)
    upload.files.getOrInsert(path, []).push(chunk)
    upload.bytes += chunk.length + path.length + CHUNK_OVERHEAD_BYTES
    this.#evict()
    if (this.#uploads.has(id)) return
    const message = `The uploaded seeds exceed the limit of ${this.maxBytes} bytes; use samsa start --seed or samsa import`
    throw new HttpError(413, 'BODY_TOO_LARGE', message)
  }

  /** Removes an upload, and returns its files. @throws HttpError 404 */
  take(id: string): SeedStorage {
    const { files } = this.#get(id)
    this.#uploads.delete(id)
    return memoryStorage(new Map([...files].map(([path, chunks]) => [path, Buffer.concat(chunks)])))
  }

  #get(id: string): Upload {
    const upload = this.#uploads.get(id)
    if (upload === undefined) throw notFound(`Seed upload ${id} does not exist`)
    return upload
  }

  #evict(): void {
    let bytes = [...this.#uploads.values()].reduce((sum, upload) => sum + upload.bytes, 0)
    for (const [id, upload] of this.#uploads) {
      if (bytes <= this.maxBytes && this.#uploads.size <= MAX_UPLOADS) return
      this.#uploads.delete(id)
      bytes -= upload.bytes
    }
  }
}
