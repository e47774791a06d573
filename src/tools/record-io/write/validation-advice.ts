import { samsaCommand, shellOption } from '../../../util/shell-quote.ts'
import type { RejectedRecord } from '../../schema-registry/validation/batch-check.ts'
import type { ExportedSchema } from '../schemas/exported-schemas.ts'

/** Returns the instruction for serializing keys or values, or undefined if the caller has no such option. */
export type SerializerAdvice = (part: 'key' | 'value', subject: string) => string | undefined

interface AdviceContext {
  readonly schemas: readonly ExportedSchema[]
  readonly subjectOf: (part: 'key' | 'value') => string
  readonly serializerAdvice: SerializerAdvice | undefined
}

/** Adds the next step to the broker's reason for rejecting a record, which addresses a Kafka client. */
export function withNextStep(
  { reason, cause }: RejectedRecord,
  context: AdviceContext,
): { readonly reason: string; readonly advice?: string } {
  if (cause === undefined) return { reason }
  if (cause.code === 'no-schema-id') {
    const { part } = cause
    const step = context.serializerAdvice?.(part, context.subjectOf(part))
    if (step === undefined) return { reason }
    return {
      reason: `Schema validation failed: the ${part} has no schema id`,
      advice: `To serialize the ${part}s with a registered schema, ${step}`,
    }
  }
  const { id, subject } = cause
  const exported = context.schemas.find((each) => each.id === id || each.guid === id)
  return { reason, advice: registrationAdvice(subject, exported) }
}

function registrationAdvice(subject: string, exported: ExportedSchema | undefined): string {
  const register = (options: readonly string[]): string =>
    samsaCommand('schemas register', [subject, 'FILE'], options)
  if (exported === undefined || exported.subject === subject) {
    return `If that id is the record's schema in this registry, save the schema as FILE, and run: ${register([])}`
  }
  const show = `${samsaCommand('schemas show', [exported.subject, `${exported.version}`])} > FILE`
  const options = [
    `--type ${exported.schemaType.toLowerCase()}`,
    ...exported.references.map((each) =>
      shellOption('--reference', `${each.name}=${each.subject}:${each.version}`),
    ),
  ]
  return `To register the schema, save it from the exported cluster (${show}), and run: ${register(options)}`
}
