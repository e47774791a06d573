import { isBytes } from '../../util/realms.ts'

/** A message to a worker thread. */
export interface JobRequest {
  readonly name: string
  readonly input: object
}

/** A worker thread's response. The first one is empty and signals that the thread is ready. */
export interface JobReply {
  readonly output?: object
  readonly error?: JobFailure
}

/** An Error's message and its other fields. */
export interface JobFailure {
  readonly message: string
  readonly fields: object
}

/** A message and its transfer list. */
export interface PackedMessage<T> {
  readonly message: T
  readonly transfer: ArrayBuffer[]
}

/**
 * Prepares an object's buffers for transfer to another thread. Shared memory is passed by
 * reference.
 *
 * @param copy whether to transfer copies, because the sender still needs the buffers
 */
export function pack<T extends object>(value: T, copy: boolean): PackedMessage<T> {
  const transfer: ArrayBuffer[] = []
  const fields = Object.entries(value).map(([name, field]) => {
    if (!isBytes(field) || isShared(field)) return [name, field]
    const isWhole = field.byteLength === field.buffer.byteLength
    const bytes = copy || !isWhole ? new Uint8Array(field) : field
    transfer.push(bytes.buffer as ArrayBuffer)
    return [name, bytes]
  })
  return { message: Object.fromEntries(fields) as T, transfer }
}

const isShared = ({ buffer }: Uint8Array): boolean => buffer instanceof SharedArrayBuffer

/** Converts the Uint8Arrays of a received message back to Buffers. */
export function unpack<T extends object>(value: T): T {
  const fields = Object.entries(value).map(([name, field]) => {
    if (!ArrayBuffer.isView(field)) return [name, field]
    return [name, Buffer.from(field.buffer, field.byteOffset, field.byteLength)]
  })
  return Object.fromEntries(fields) as T
}
