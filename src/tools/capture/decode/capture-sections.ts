import { HIDDEN } from '../../../metadata/config/parse.ts'
import type { ContextOptions } from '../annotate/context.ts'
import type { Exchange, Frame } from '../exchange.ts'
import { type Explanation, explainRequest, explainResponse, type Part } from '../explain/explain.ts'
import { FetchSessions } from '../explain/story/fetch-sessions.ts'
import { describeExchange } from '../explain/story/story.ts'
import { CaptureFile } from '../pcap/capture-file.ts'
import type { ChunkReader } from './chunk-reader.ts'
import type { Section } from './section.ts'

const CHUNK_BYTES = 1024 * 1024
/** The same limit as for frames outside a capture. */
const MAX_FRAME_BYTES = 256 * 1024 * 1024
/** Beyond these limits, the oldest requests are reported without waiting for their responses. */
const MAX_WAITING = 100_000
const MAX_WAITING_BYTES = 256 * 1024 * 1024
/** Magic numbers: pcap in both byte orders with µs or ns timestamps, and pcapng. */
const MAGIC_NUMBERS = ['a1b2c3d4', 'd4c3b2a1', 'a1b23c4d', '4d3cb2a1', '0a0d0d0a']

export const isCapture = (beginning: Buffer): boolean =>
  MAGIC_NUMBERS.includes(beginning.toString('hex', 0, 4))

/**
 * Streams the requests and responses in a packet capture file.
 * @param isWanted selects the exchanges
 * @throws CaptureFileError
 */
export async function* captureSections(
  reader: ChunkReader,
  isWanted: (exchange: Exchange) => boolean,
  options: ContextOptions,
): AsyncGenerator<Section> {
  const reporter = new ExchangeReporter(options)
  const file = new CaptureFile({
    maxFrameBytes: MAX_FRAME_BYTES,
    onExchange: (exchange) => reporter.add(exchange),
  })
  for (let isEnd = false; !isEnd;) {
    const chunk = await reader.take(CHUNK_BYTES)
    isEnd = chunk.length === 0
    if (isEnd) file.end()
    else file.push(chunk)
    const recent = file.capture.exchanges
    for (const exchange of reporter.take(isEnd)) {
      if (isWanted(exchange)) yield* reporter.sections(exchange, recent)
    }
  }
  for (const note of file.notes) {
    yield { title: note, notes: [], offset: 0, bytes: Buffer.alloc(0), parts: [] }
  }
}

/** Reports each exchange once, and learns topic names from responses. */
class ExchangeReporter {
  readonly #topicNames = new Map<string, string>()
  readonly #sessions = new FetchSessions()
  #unreported: Exchange[] = []
  private readonly options: ContextOptions

  constructor(options: ContextOptions) {
    this.options = options
  }

  add(exchange: Exchange): void {
    this.#unreported.push(exchange)
  }

  /** Removes and returns the complete exchanges or, at the end of the file, all that remain. */
  take(isEnd: boolean): readonly Exchange[] {
    const ready: Exchange[] = []
    const waiting: Exchange[] = []
    let bytes = 0
    for (const exchange of this.#unreported.reverse()) {
      const hasCapacity = waiting.length < MAX_WAITING && bytes < MAX_WAITING_BYTES
      if (exchange.outcome === 'waiting' && !isEnd && hasCapacity) {
        waiting.push(exchange)
        bytes += exchange.request.bytes.length
      } else ready.push(exchange)
    }
    this.#unreported = waiting.reverse()
    return ready.reverse()
  }

  *sections(exchange: Exchange, all: readonly Exchange[]): Generator<Section> {
    const { number, api, version, request, response, durationMs } = exchange
    const topicName = (id: string) => this.#topicNames.get(id)
    exchange.diagnoseFully()
    const story = describeExchange(exchange, {
      topicName: (id) => topicName(id) ?? id,
      sessionPartitions: (each) => this.#sessions.of(each, all),
    })
    const of = (frame: Frame) => ({ ...this.options, topicName, length: frame.length })
    yield sectionOf(
      'request',
      `${number}: ${api === undefined ? exchange.content : `${api} request v${version}`}`,
      [story.text, ...story.causes],
      request,
      exchange.content === 'token' ? token(request) : explainRequest(request.bytes, of(request)),
    )
    if (response === undefined) return
    const isKnown = api !== undefined && version !== undefined
    const explanation = isKnown
      ? explainResponse(response.bytes, api, version, of(response))
      : token(response)
    this.#learn(explanation.parts)
    const after = durationMs === undefined ? '' : `, after ${durationMs.toFixed(1)} ms`
    const what = isKnown ? `${api} response v${explanation.version}` : 'response'
    yield sectionOf('response', `${number}: ${what}${after}`, [], response, explanation)
  }

  /** Learns names from responses that contain both a topic's name and its id. */
  #learn(parts: readonly Part[]): void {
    let name: string | undefined
    for (const { path, value } of parts) {
      if (typeof value !== 'string') continue
      if (/^topics\[\d+\]\.name$/.test(path)) name = value
      else if (/^topics\[\d+\]\.topicId$/.test(path) && name !== undefined) {
        this.#topicNames.set(value, name)
        name = undefined
      }
    }
  }
}

/** Explains a raw SASL token, which has no Kafka header. */
function token({ bytes, length }: Frame): Explanation {
  const part: Part = {
    path: 'token',
    offset: 0,
    length: bytes.length,
    type: 'bytes',
    value: HIDDEN,
  }
  const parts = [{ ...part, note: `${length} bytes of a raw SASL token, after SaslHandshake v0` }]
  return { api: null, version: null, headerVersion: null, parts }
}

function sectionOf(
  kind: 'request' | 'response',
  title: string,
  notes: readonly string[],
  { bytes }: Frame,
  { parts, ...frame }: Explanation,
): Section {
  return { title, frame: { kind, ...frame }, notes, offset: 0, bytes, parts }
}
