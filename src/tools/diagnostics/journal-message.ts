import { isSecretConfig } from '../../broker/config/config-description.ts'
import { HIDDEN } from '../../metadata/config/parse.ts'
import type { WireType } from '../../protocol/codec/field.ts'
import type { AnyMessage, Fields } from '../../protocol/codec/index.ts'
import { isBytes } from '../../util/realms.ts'

/** Longer byte fields are truncated. */
export const MAX_FIELD_BYTES = 1024

/** Shared by the empty partitions of Fetch responses. */
const NO_BYTES = Buffer.alloc(0)

const hide = (): string => HIDDEN

/** Copies a value so that it retains no connection buffer; undefined if no copy is needed. */
type Sanitizer = ((value: never) => unknown) | undefined

const sanitizers = new WeakMap<AnyMessage, { readonly sanitize: Sanitizer }>()

/**
 * Prepares a message for retention: copies and truncates byte fields, and hides secrets. Returns
 * the message itself if it has neither.
 */
export function sanitizeMessage(message: AnyMessage, value: unknown): unknown {
  let cached = sanitizers.get(message)
  if (cached === undefined) {
    cached = { sanitize: structSanitizer(message.fields) }
    sanitizers.set(message, cached)
  }
  return cached.sanitize === undefined ? value : cached.sanitize(value as never)
}

function structSanitizer(fields: Fields): Sanitizer {
  const sanitize = fieldsSanitizer(fields)
  const hasSettings = 'resourceType' in fields && ('configs' in fields || 'value' in fields)
  if (!hasSettings) return sanitize
  return (value: Configured) =>
    withoutPasswords(sanitize ? (sanitize(value as never) as Configured) : value)
}

interface Setting {
  readonly name: string
  readonly value: string | null
}
/** A resource with a list of configs, or with a single one (`ConfigRecord`). */
type Configured = { readonly resourceType: number } & ({ readonly configs: Setting[] } | Setting)

function withoutPasswords(resource: Configured): Configured {
  const redact = <T extends Setting>(setting: T): T =>
    setting.value !== null && isSecretConfig(resource.resourceType, setting.name)
      ? { ...setting, value: HIDDEN }
      : setting
  return 'configs' in resource
    ? { ...resource, configs: resource.configs.map(redact) }
    : redact(resource)
}

function fieldsSanitizer(fields: Fields): Sanitizer {
  const sanitized = Object.entries(fields).flatMap(([name, { type, modifiers }]) => {
    const sanitize = modifiers.secret ? hide : sanitizerOf(type)
    return sanitize === undefined ? [] : [{ name, keep: sanitize }]
  })
  if (sanitized.length === 0) return undefined
  return (value: Readonly<Record<string, unknown>>) => {
    const copy: Record<string, unknown> = { ...value }
    for (const { name, keep: sanitize } of sanitized) {
      if (copy[name] !== null && copy[name] !== undefined)
        copy[name] = sanitize(copy[name] as never)
    }
    return copy
  }
}

function sanitizerOf(type: WireType): Sanitizer {
  switch (type.kind) {
    case 'bytes':
    case 'records':
      return copyBytes
    case 'struct':
      return structSanitizer(type.fields)
    case 'array': {
      const sanitize = sanitizerOf(type.element)
      return sanitize && ((values: readonly never[]) => values.map((value) => sanitize(value)))
    }
    default:
      return undefined
  }
}

/** Records in a response may consist of several buffers. */
function copyBytes(value: Uint8Array | readonly Uint8Array[]): Buffer {
  if (value.length === 0) return NO_BYTES
  if (isBytes(value)) return Buffer.from(value.subarray(0, MAX_FIELD_BYTES))
  const pieces: Uint8Array[] = []
  let left = MAX_FIELD_BYTES
  for (const piece of value) {
    if (left <= 0) break
    pieces.push(piece.subarray(0, left))
    left -= piece.length
  }
  return Buffer.concat(pieces)
}
