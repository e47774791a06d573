import type { RefusalCode } from '../../network/refusal-code.ts'
import type { ReportedReason } from '../../network/rejections.ts'
import type { ApiName } from '../../protocol/api-keys.ts'
import { type Api, apis } from '../../protocol/apis.ts'
import { decodeRequestHeader, type RequestHeader } from '../../protocol/codec/headers.ts'
import { DecodeError } from '../../protocol/codec/index.ts'
import type { ErrorName } from '../../protocol/errors.ts'
import { credentialsOffset } from '../../protocol/mistakes/credentials.ts'
import { diagnoseFrame } from '../../protocol/mistakes/diagnose.ts'
import type { FrameDiagnosis } from '../../protocol/mistakes/mistake.ts'
import type { CapturedConnection, Exchange, Frame, Malformed, Outcome } from './exchange.ts'
import { type Findings, findingsOf } from './findings.ts'
import { isRedactable, redactRequest, redactResponse } from './secrets.ts'

/** Estimated size of an exchange, excluding its frames. */
const OWN_BYTES = 512
const LARGE_PRODUCE_BYTES = 1024
const BLANK = '*'

type Side = keyof Malformed

/** An exchange stored by {@link Capture}. Its fields are decoded on demand. */
export class StoredExchange implements Exchange {
  response: Frame | undefined
  outcome: Outcome = 'waiting'
  durationMs: number | undefined
  closedMs: number | undefined
  refusal: string | undefined
  refusalCode: RefusalCode | undefined
  reasons: readonly ReportedReason[] | undefined
  revision = 0
  /** By frame: null if it is valid, and undefined until it has been analyzed. */
  readonly diagnoses: { [side in Side]?: FrameDiagnosis | null | undefined } = {}
  /** The frames whose analysis reached the rate limit. */
  #limited: Side[] | undefined
  #header: RequestHeader | null | undefined
  /** Cached findings, recomputed when the response arrives. */
  #findings: { readonly response: Frame | undefined; readonly found: Findings } | undefined
  readonly number: number
  readonly connection: CapturedConnection
  readonly content: Exchange['content']
  request: Frame
  readonly atMs: number
  /** The rate limit of the analysis. */
  private readonly spend: (steps: number) => boolean

  constructor(
    number: number,
    connection: CapturedConnection,
    content: Exchange['content'],
    request: Frame,
    atMs: number,
    spend: (steps: number) => boolean,
  ) {
    this.number = number
    this.connection = connection
    this.content = content
    this.request = request
    this.atMs = atMs
    this.spend = spend
  }

  get protocol(): Api | undefined {
    return this.content === 'request' ? apis.get(this.request.bytes.readInt16BE(0)) : undefined
  }

  get api(): ApiName | undefined {
    return this.protocol?.name
  }

  get version(): number | undefined {
    return this.content === 'request' ? this.request.bytes.readInt16BE(2) : undefined
  }

  get correlationId(): number | undefined {
    return this.content === 'request' ? this.request.bytes.readInt32BE(4) : undefined
  }

  get clientId(): string | null | undefined {
    this.#header ??= this.#readHeader()
    return this.#header?.clientId
  }

  get errors(): readonly ErrorName[] {
    return this.#found.errors
  }

  get topics(): readonly string[] {
    return this.#found.topics
  }

  get groups(): readonly string[] {
    return this.#found.groups
  }

  get malformed(): Malformed {
    // Only the capture of a samsa broker has listener names, and its responses need no check.
    const isOwn = this.connection.listener !== ''
    // Large batches that it has accepted are not validated again.
    const isLargeProduce = this.api === 'Produce' && this.request.length > LARGE_PRODUCE_BYTES
    if (isOwn && isLargeProduce && this.outcome !== 'closed' && this.errors.length === 0) return {}
    return {
      request: this.#diagnosis('request'),
      response: isOwn ? undefined : this.#diagnosis('response'),
    }
  }

  diagnoseFully(): void {
    for (const side of this.#limited?.splice(0) ?? []) this.diagnoses[side] = undefined
    for (const side of ['request', 'response'] as const) this.#diagnosis(side, () => true)
  }

  /** Removes the credentials from a frame. Such a frame is analyzed first, while its bytes are intact. */
  redact(side: Side): void {
    const { content, protocol, version } = this
    const { bytes } = this[side]!
    if (content === 'token') bytes.fill(BLANK)
    const message = protocol?.[side]
    if (message !== undefined && !isRedactable(message, bytes)) return
    const secretAt = credentialsOffset(bytes, side === 'response' ? message : undefined)
    if (message === undefined && secretAt === undefined) return
    const isMalformed = this.#diagnosis(side, this.spend) !== undefined
    if (isMalformed && secretAt !== undefined) bytes.subarray(secretAt).fill(BLANK)
    else if (protocol === undefined) return
    else if (side === 'request') redactRequest(bytes, protocol, version!)
    else redactResponse(bytes, protocol, version!)
  }

  #diagnosis(
    side: Side,
    spend = (steps: number) => this.#spendOn(side, steps),
  ): FrameDiagnosis | undefined {
    const { api, version = 0, content, diagnoses, [side]: frame } = this
    const isKafka = side === 'request' ? content !== 'token' : api !== undefined
    if (diagnoses[side] === undefined && frame !== undefined && isKafka) {
      const responseTo = side === 'response' ? { api: api!, version } : undefined
      diagnoses[side] =
        diagnoseFrame(frame.bytes, { responseTo, length: frame.length, spend }) ?? null
    }
    return diagnoses[side] ?? undefined
  }

  #spendOn(side: Side, steps: number): boolean {
    if (this.spend(steps)) return true
    this.#limited = [...(this.#limited ?? []), side]
    return false
  }

  get #found(): Findings {
    const { response } = this
    if (this.#findings === undefined || this.#findings.response !== response) {
      this.#findings = { response, found: findingsOf(this) }
    }
    return this.#findings.found
  }

  /** Copies the frames out of their shared block, which would otherwise stay in memory with them. */
  detachFrames(): void {
    this.request = detached(this.request)
    this.response &&= detached(this.response)
    this.#header = undefined
    this.#findings = undefined
  }

  /** Estimated memory use. */
  get bytes(): number {
    return OWN_BYTES + this.request.bytes.length + (this.response?.bytes.length ?? 0)
  }

  #readHeader(): RequestHeader | null {
    if (this.content !== 'request') return null
    try {
      return decodeRequestHeader(this.request.bytes).header
    } catch (error) {
      if (error instanceof DecodeError) return null
      throw error
    }
  }
}

function detached({ bytes, length }: Frame): Frame {
  const copy = Buffer.allocUnsafeSlow(bytes.length)
  bytes.copy(copy)
  return { bytes: copy, length }
}
