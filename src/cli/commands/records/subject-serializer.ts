import type { Part } from '../../../record-io/schemas/schema-id-evidence.js'
import {
  type SchemaSerializer,
  schemaSerializer,
} from '../../../record-io/schemas/schema-serializer.js'
import type { SchemaStore } from '../../context/schema-store.js'
import { UsageError } from '../../parsing/usage.js'
import type { SubjectCall } from './options.js'

/** Checks that a version or a message comes with its subject. @throws UsageError */
export function checkSubjectOptions(call: SubjectCall, part: Part): void {
  const dependent = ([`${part}-version`, `${part}-message`] as const).find(call.isGiven)
  if (dependent && !call.isGiven(`${part}-subject`)) {
    throw new UsageError(`--${dependent} requires --${part}-subject`)
  }
}

/** Returns the serializer of `--key-subject` or `--value-subject`, if the option is given. */
export async function subjectSerializer(
  call: SubjectCall,
  { schemas, formats }: SchemaStore,
  part: Part,
): Promise<SchemaSerializer | undefined> {
  const subject = call.value(`${part}-subject`)
  if (subject === undefined) return undefined
  const [version, message] = [call.integer(`${part}-version`), call.value(`${part}-message`)]
  return schemaSerializer(schemas, formats, { subject, version, message })
}
