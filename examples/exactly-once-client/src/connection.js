// Frames and headers, as in docs/protocol/headers.md.
import { connect } from 'node:net'
import { ApiVersions } from './apis.js'
import { RETRY, RequestError } from './errors.js'
import { bytesAfter, int16, int32, plainStruct, Reader, struct } from './types.js'

const REQUEST_TIMEOUT_MS = 10_000

const Frame = bytesAfter(int32)
const RequestHeader = struct({
  key: int16,
  version: int16,
  correlationId: int32,
  clientId: bytesAfter(int16),
})
const ResponseHeader = struct({ correlationId: int32 })
const ApiVersionsResponseHeader = plainStruct({ correlationId: int32 })

/** A connection to one broker, with one request in flight. */
export class Connection {
  #socket
  #chunks
  #clientId
  #correlationId = 0

  constructor({ host, port }, clientId) {
    this.#socket = connect({ host, port, noDelay: true })
    // A connection can fail while it is idle. The next request reports that.
    this.#socket.on('error', () => {})
    this.#chunks = this.#socket[Symbol.asyncIterator]()
    this.#clientId = Buffer.from(clientId)
  }

  /** Returns the decoded response. Throws a retriable RequestError if none arrives. */
  async request(api, body) {
    const correlationId = ++this.#correlationId
    const header = RequestHeader.encode({ ...api, correlationId, clientId: this.#clientId })
    this.#socket.write(Frame.encode(Buffer.concat([header, api.request.encode(body)])))
    const reader = new Reader(await this.#readFrame(api))
    const headerType = api === ApiVersions ? ApiVersionsResponseHeader : ResponseHeader
    if (headerType.decode(reader).correlationId !== correlationId) {
      throw new Error(`${api.name} failed: the response has another correlation id`)
    }
    return api.response.decode(reader)
  }

  close() {
    this.#socket.destroy()
  }

  async #readFrame(api) {
    const timer = setTimeout(() => this.#socket.destroy(new Error('timeout')), REQUEST_TIMEOUT_MS)
    try {
      let received = Buffer.alloc(0)
      while (received.length < 4 || received.length < 4 + received.readInt32BE()) {
        const { value, done } = await this.#chunks.next()
        if (done) throw new Error('connection closed')
        received = Buffer.concat([received, value])
      }
      return received.subarray(4)
    } catch (error) {
      throw new RequestError(api, `no response (${error.message || error.code})`, RETRY)
    } finally {
      clearTimeout(timer)
    }
  }
}
