import { inlineExecutor } from '../../../env/threads/executor.ts'
import { badRequest } from '../../http/http-error.ts'
import type { Route } from '../../http/route.ts'
import { type JsonSchema, queryValue, validate } from '../../http/schema.ts'
import type { Formats } from '../formats.ts'
import { BODIES, type BodyKind, bodyJob } from './body-job.ts'
import { qualified } from './contexts.ts'

const BODY_KINDS = Object.keys(BODIES) as BodyKind[]

/** Query parameters that name subjects, which are qualified with the context of the path. */
const SUBJECTS: ReadonlySet<string> = new Set(['subject', 'subjectPrefix'])

/**
 * Parses the query parameters that a route defines. Others are ignored, since other registries support
 * more.
 *
 * @param context the context of the path, such as `:.sales:`
 * @throws HttpError 400
 */
export function parseQuery<C>(
  { query: known }: Route<C>,
  query: string,
  context: string,
): Readonly<Record<string, unknown>> {
  const values: Record<string, unknown> = {}
  if (query === '' && context === '') return values
  const given = new URLSearchParams(query)
  for (const [name, schema] of Object.entries(known)) {
    const texts = given.getAll(name)
    if (SUBJECTS.has(name) && (texts.length > 0 || context !== '')) {
      values[name] = qualified(context, texts[0] ?? '')
    } else if (texts.length > 0) values[name] = parseParameter(schema, texts, name)
  }
  return values
}

function parseParameter(schema: JsonSchema, texts: readonly string[], name: string): unknown {
  if (schema.type === 'array') return texts
  const [text = ''] = texts
  // As in Java, any value other than "true" is false.
  if (schema.type === 'boolean') return text.toLowerCase() === 'true'
  return validate(schema, queryValue(schema, text), name)
}

/** Larger bodies are parsed in a worker. */
const MAX_INLINE_BYTES = 32 * 1024

/** @throws HttpError 400, or RegistryError if no worker is available */
export async function parseBody<C>(
  { body }: Route<C>,
  bytes: Buffer,
  formats: Pick<Formats, 'run'>,
): Promise<unknown> {
  const kind = BODY_KINDS.find((each) => BODIES[each] === body)
  if (kind === undefined) return undefined
  const executor = bytes.length > MAX_INLINE_BYTES ? formats : inlineExecutor
  const { value, error } = await executor.run(bodyJob, { kind, bytes })
  if (error !== undefined) throw badRequest(error)
  return value
}
