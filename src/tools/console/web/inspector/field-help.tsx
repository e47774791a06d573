import type { DataReference } from '../../../protocol-reference/types.ts'
import type { ApiView, FieldView, Range } from '../../reference/views.ts'
import { get, useQuery } from '../api.ts'
import { InlineMarkdown } from '../components/display.tsx'
import type { Node } from './tree.ts'

interface FieldHelpProps {
  readonly node: Node
  readonly kind: 'request' | 'response'
  readonly reference: ApiView | undefined
  readonly version: number | null
}

/** Shows the description and version range of a field. */
export function FieldHelp({ node, kind, reference, version }: FieldHelpProps) {
  const { part, offset, length, message } = node
  const external = externalReference(node, kind)
  const { value: other } = useQuery<DataReference | undefined>(
    async (signal) => external && get(`api/reference/messages/${external.name}`, { signal }),
    [external?.name],
  )
  const own = external === undefined ? reference?.[kind].fields : undefined
  const field = own && fieldAt(own, node.field)
  const text = external ? other?.fields[external.field] : field?.text
  return (
    <div>
      <p>
        <strong>{part?.path || node.label}</strong>{' '}
        <small>
          {part?.type ?? 'group'}, {length === 1 ? '1 byte' : `${length} bytes`} at {offset}
          {part?.encoding && ` (${part.encoding})`}
          {field && `, ${sinceText(field.versions, version)}`}
          {message !== '' && `, in ${message}`}
        </small>
      </p>
      {part?.type === 'malformed' && <p class="wrong">Malformed: {String(part.value)}</p>}
      {text && (
        <p>
          <InlineMarkdown text={text} />
        </p>
      )}
      {part?.note && (
        <p>
          <InlineMarkdown text={part.note} />
        </p>
      )}
    </div>
  )
}

/** Locates the reference entry of a field outside the message body, such as a header field. */
export function externalReference(
  { message, field }: Pick<Node, 'message' | 'field'>,
  kind: 'request' | 'response',
): { readonly name: string; readonly field: string } | undefined {
  const rest = field.slice(field.indexOf('.') + 1)
  if (message === '') {
    const name = kind === 'request' ? 'RequestHeader' : 'ResponseHeader'
    return field.startsWith('header.') ? { name, field: rest } : undefined
  }
  if (/^(batches|messages)\./.test(field)) {
    return { name: field.startsWith('batches') ? 'RecordBatch' : 'LegacyMessage', field: rest }
  }
  if (message.endsWith(': records')) return { name: 'RecordBatch', field }
  return { name: message.split(' ')[0]!, field }
}

export function fieldAt(fields: readonly FieldView[], path: string): FieldView | undefined {
  const [first, ...rest] = path.split('.')
  const found = fields.find(({ name }) => name === first)
  return rest.length === 0 ? found : found?.fields && fieldAt(found.fields, rest.join('.'))
}

function sinceText([first, last]: Range, version: number | null): string {
  if (first === version) return 'new in this version'
  return `in versions ${first} to ${last}`
}
