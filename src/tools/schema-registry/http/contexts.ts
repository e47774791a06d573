const CONTEXTS = 'contexts'
/** Paths that address a context as a subject with an empty name: `/config/:.sales:`. */
const SETTINGS: ReadonlySet<string> = new Set(['config', 'mode'])

/** A path with its context prefix split off. */
export interface PathInContext {
  readonly parts: readonly string[]
  /** The context as a subject prefix, such as `:.sales:`. Empty for the default context. */
  readonly context: string
}

/**
 * Splits `/contexts/:.sales:/subjects/orders` into the context and `/subjects/orders`. Clients can
 * have this prefix in their base URL.
 */
export function inContext(parts: readonly string[]): PathInContext {
  const [first, name = '', ...rest] = parts
  if (first !== CONTEXTS || rest.length === 0) return { parts, context: '' }
  const named = contextNamed(name)
  const context = named === '.' ? '' : `:${named}:`
  const isOfAll = rest.length === 1 && SETTINGS.has(rest[0]!)
  return { parts: isOfAll && context !== '' ? [...rest, context] : rest, context }
}

/** Qualifies a subject with a context, unless it is already qualified. */
export const qualified = (context: string, subject: string): string =>
  subject.startsWith(':') ? subject : context + subject

/** Normalizes `sales`, `.sales` and `:.sales:` to `.sales`. A single dot is the default context. */
export const contextNamed = (text: string): string =>
  text.replace(/^:/, '').replace(/:$/, '').replace(/^\.?/, '.')
