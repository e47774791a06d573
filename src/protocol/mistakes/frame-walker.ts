import { ApiKey, type ApiName } from '../api-keys.ts'
import { apis } from '../apis.ts'
import type { Fields } from '../codec/field.ts'
import { requestHeaderVersion, responseHeaderVersion } from '../codec/headers.ts'
import { type AnyMessage, hasVersion } from '../codec/message.ts'
import { elementPlan, type FieldPlan, minBytes, planStruct } from '../codec/plan.ts'
import { includes } from '../codec/versions.ts'
import { ErrorCode, errorName } from '../errors.ts'
import { walkBatches } from './batch-walker.ts'
import { integerBytes, type Trial, uvarintBytes } from './trial.ts'

/** The request that a response belongs to. */
export interface ResponseTo {
  readonly api: ApiName
  readonly version: number
  /** Distinguishes a response without a size from a truncated one. */
  readonly correlationId?: number | undefined
}

const NOTHING = Buffer.alloc(0)
const NO_TAGS = Buffer.of(0)
const CLIENT_ID = 'header.clientId'

/** Reads a request or response by its schema, once for each trial. */
export class FrameWalker {
  /** The message of the latest trial, if its API is known. */
  message: AnyMessage | undefined
  #version = 0
  #isFlexible = false
  #trial!: Trial
  #records: { readonly start: number; readonly end: number }[] = []
  /** By version. Hypotheses identify a field by its plan, so all trials share them. */
  readonly #plans = new Map<Fields, (readonly FieldPlan[])[]>()
  private readonly responseTo: ResponseTo | undefined

  constructor(responseTo: ResponseTo | undefined) {
    this.responseTo = responseTo
  }

  /**
   * Reads the header and the body, and then the record batches if no bytes are left over.
   *
   * @throws DecodeError
   */
  walk(trial: Trial): void {
    this.#trial = trial
    this.#records = []
    this.message = undefined
    const message = this.responseTo ? this.#responseHeader(this.responseTo) : this.#requestHeader()
    this.#isFlexible = includes(message.flexible, this.#version)
    this.#struct(message.fields, '')
    // A snapshot chunk can start within a batch.
    if (trial.remaining > 0 || message.key === ApiKey.FetchSnapshot) return
    for (const { start, end } of this.#records) {
      trial.position = start
      walkBatches(trial, end, message.kind === 'response')
    }
    trial.position = trial.buffer.length
  }

  #requestHeader(): AnyMessage {
    const trial: Trial = this.#trial
    const key = trial.integer('header.requestApiKey', 2, 'header')
    const api = apis.get(key) ?? trial.fail('the API key is unknown')
    this.#select(api.request, trial.integer('header.requestApiVersion', 2, 'header'))
    trial.skip(4, 'header.correlationId')
    const at = trial.position
    const hasTags = requestHeaderVersion(key, this.#version) === 2
    // Request header v0 ends here.
    if (trial.assumes('header-version')) {
      trial.correct(CLIENT_ID, at, Buffer.from(hasTags ? 'ffff00' : 'ffff', 'hex'))
      return api.request
    }
    const isCompact =
      trial.assumes('compact-client-id') || (!hasTags && trial.assumes('compact-length'))
    const length = isCompact ? trial.uvarint(CLIENT_ID) - 1 : trial.integer(CLIENT_ID, 2, 'header')
    if (isCompact) trial.correct(CLIENT_ID, at, integerBytes(length, 2))
    trial.expect(length >= -1)
    this.#text(Math.max(length, 0), CLIENT_ID)
    this.#headerTags(hasTags)
    return api.request
  }

  #responseHeader({ api, version }: ResponseTo): AnyMessage {
    const trial = this.#trial
    const { key, response } = apis.get(ApiKey[api])!
    this.message = response
    trial.skip(4, 'header.correlationId')
    this.#headerTags(responseHeaderVersion(key, version) === 1)
    const isUnsupported =
      key === ApiKey.ApiVersions &&
      trial.remaining >= 2 &&
      trial.buffer.readInt16BE(trial.position) === ErrorCode.UNSUPPORTED_VERSION
    this.#select(response, isUnsupported ? 0 : version)
    return response
  }

  #select(message: AnyMessage, version: number): void {
    this.message = message
    this.#version = version
    if (hasVersion(message, version)) return
    const { min, max } = message.versions
    this.#trial.fail(`${message.name} has only versions ${min} to ${max}`)
  }

  #headerTags(hasTags: boolean): void {
    const trial = this.#trial
    const at = trial.position
    if (trial.assumes('header-version') || (hasTags && trial.assumes('missing-tag-count'))) {
      if (!hasTags) trial.expect(trial.int8('header') === 0)
      trial.correct('header', at, hasTags ? NO_TAGS : NOTHING)
    } else if (hasTags) this.#tags([], 'header.')
  }

  #struct(fields: Fields, path: string): void {
    const trial = this.#trial
    const plans = this.#plans.getOrInsert(fields, [])
    plans[this.#version] ??= planStruct(fields, this.#version, this.#isFlexible).fields.filter(
      ({ present }) => present,
    )
    const plan = plans[this.#version]!
    const prefix = path === '' ? '' : `${path}.`
    for (const field of plan) if (field.tag === undefined) this.#field(field, prefix + field.name)
    if (!this.#isFlexible) return
    if (trial.assumes('missing-tag-count', 'body', plan, path === '' ? plan : 'nested')) {
      trial.correct(`end of ${path || 'the body'}`, trial.position, NO_TAGS)
    } else this.#tags(plan, prefix)
  }

  #tags(plan: readonly FieldPlan[], prefix: string): void {
    const trial = this.#trial
    const count = trial.uvarint('tagged fields')
    trial.expect(count >= 0)
    for (let left = count; left > 0; left--) {
      const tag = trial.uvarint('tagged fields')
      const size = trial.uvarint('tagged fields')
      const end = trial.position + size
      const field = plan.find((each) => each.tag === tag)
      if (field === undefined) trial.skip(size, `tag ${tag}`)
      else this.#field(field, prefix + field.name)
      trial.expect(field !== undefined && trial.position === end)
    }
  }

  /** @param owner the field, or the array of an element */
  #field(field: FieldPlan, path: string, owner = field): void {
    const trial = this.#trial
    const { type } = field
    if (type.kind === 'struct') {
      const isPresent = this.#presence(field, path)
      if (isPresent) this.#struct(type.fields, path)
    } else if (type.kind === 'array') {
      this.#array(field, elementPlan(field.name, type.element, field.compact), path)
    } else if (type.kind === 'string') {
      this.#text(this.#length(field, path, owner === field ? field : owner.type), path)
    } else if (type.kind === 'bytes' || type.kind === 'records') {
      const start = trial.skip(this.#length(field, path, owner), path)
      if (type.kind === 'records') this.#records.push({ start, end: trial.position })
    } else {
      this.#fixedSize(field, path)
    }
  }

  /** Reads the marker before a nullable struct. Returns false for null. */
  #presence({ nullable, tag }: FieldPlan, path: string): boolean {
    if (!nullable) return true
    const trial = this.#trial
    // A tagged struct marks null with 0 instead of -1.
    const marker = tag === undefined ? trial.int8(path) : trial.uvarint(path) || -1
    trial.expect(Math.abs(marker) === 1)
    return marker >= 0
  }

  #array(field: FieldPlan, element: FieldPlan, path: string): void {
    const trial = this.#trial
    const count = this.#length(field, path, field)
    if (count > trial.remaining + trial.missing) {
      trial.fail(`${path} claims ${count} elements, but only ${trial.remaining} bytes remain`)
    }
    for (let i = 0; i < count; i++) this.#field(element, `${path}[${i}]`, field)
  }

  #fixedSize({ name, type }: FieldPlan, path: string): void {
    const trial = this.#trial
    if (type.kind === 'int16' && name === 'errorCode') {
      const isReversed = trial.hypothesis?.kind === 'little-endian'
      trial.expect(!errorName(trial.int16(path)).startsWith('ERROR_') || isReversed)
    } else {
      const at = trial.skip(minBytes(type, this.#version, false), path)
      trial.expect(type.kind !== 'bool' || trial.buffer[at]! <= 1)
    }
  }

  /** Reads the length of a string, an array or bytes. Null has the length 0. */
  #length({ type: { kind }, compact, nullable }: FieldPlan, path: string, scope: object): number {
    const trial = this.#trial
    const at = trial.position
    const size = kind === 'string' ? 2 : 4
    let length: number
    if (trial.assumes(compact ? 'plain-length' : 'compact-length', 'body', kind, scope)) {
      length = compact ? trial.integer(path, size, 'body') : trial.uvarint(path) - 1
      trial.correct(path, at, compact ? uvarintBytes(length + 1) : integerBytes(length, size))
    } else if (!compact) length = trial.integer(path, size, 'body')
    else if (trial.assumes('no-plus-one', kind, scope)) {
      length = trial.uvarint(path)
      if (length !== 0 || !nullable) trial.correct(path, at, uvarintBytes(length + 1))
    } else length = trial.uvarint(path) - 1
    if (length < 0 && !nullable) trial.failNull(path)
    trial.expect(length >= -1)
    return Math.max(length, 0)
  }

  #text(length: number, path: string): void {
    const trial = this.#trial
    if (length > 0x7fff) trial.fail(`${path} is a string of ${length} bytes`)
    for (let at = trial.skip(length, path); at < trial.position; at++) {
      const byte = trial.buffer[at]!
      trial.expect(byte < 0x20 ? byte === 0x09 || byte === 0x0a || byte === 0x0d : byte < 0xf8)
    }
    trial.steps += length >> 4
  }
}
