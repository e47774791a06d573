/** Resolves the references of a schema, wherever the referenced schemas are stored. */
import type { SchemaSource } from './format.ts'
import type { SchemaContent, SchemaReference } from './model.ts'
import { invalidSchema } from './registry-error.ts'
import { referredSubject } from './state/subject-name.ts'

/** Maximum number of direct and transitive references of one schema. */
const MAX_REFERENCES = 1000

export type Referrer = Pick<SchemaContent, 'schema' | 'references'>

/**
 * Returns a schema with all its references.
 *
 * @param subject supplies the context of unqualified references
 * @param find receives a reference with the context in its subject
 * @throws RegistryError INVALID_SCHEMA, or the error of `find`
 */
export function sourceOf(
  subject: string,
  root: Referrer,
  find: (reference: SchemaReference) => Referrer,
): SchemaSource {
  const steps = resolution(subject, root)
  let step = steps.next()
  while (!step.done) step = steps.next(find(step.value))
  return step.value
}

/** Like {@link sourceOf}, with asynchronous lookups. */
export async function fetchSource(
  subject: string,
  root: Referrer,
  find: (reference: SchemaReference) => Referrer | Promise<Referrer>,
): Promise<SchemaSource> {
  const steps = resolution(subject, root)
  let step = steps.next()
  while (!step.done) step = steps.next(await find(step.value))
  return step.value
}

/** Yields each reference to look up, and receives its schema. */
type Lookups<Result> = Generator<SchemaReference, Result, Referrer>

function* resolution(subject: string, root: Referrer): Lookups<SchemaSource> {
  const references: { name: string; schema: string }[] = []
  const seen = new Set<string>()
  function* visit(referrer: string, schema: Referrer): Lookups<void> {
    for (const reference of schema.references) {
      if (seen.has(reference.name)) continue
      seen.add(reference.name)
      if (seen.size > MAX_REFERENCES) {
        throw invalidSchema(`the schema references more than ${MAX_REFERENCES} schemas`)
      }
      const qualified = referredSubject(referrer, reference.subject)
      const target = yield { ...reference, subject: qualified }
      yield* visit(qualified, target)
      references.push({ name: reference.name, schema: target.schema })
    }
  }
  yield* visit(subject, root)
  return { schema: root.schema, references }
}
