import type { Part } from '../../record-io/schemas/schema-id-evidence.ts'
import type { SchemaSerializer } from '../../record-io/schemas/schema-serializer.ts'
import { textConverter } from '../../record-io/schemas/schema-text.ts'

export interface SerializedText {
  readonly base64: string
  readonly warnings?: readonly string[]
}

/** Serializes the text of the produce form, as `samsa produce` does. @throws TypeError */
export async function serializeText(
  serializer: SchemaSerializer,
  text: string,
  part: Part,
): Promise<SerializedText> {
  const toJson = await textConverter(serializer, { part, mayBeJson: true })
  const warnings: string[] = []
  const [bytes] = await serializer.serialize([toJson(text, part)], (_, each) => warnings.push(each))
  return { base64: bytes!.toString('base64'), ...(warnings.length > 0 && { warnings }) }
}
