import { useState } from 'preact/hooks'
import type { DecodedPart } from '../../../record-io/display/display-bytes.ts'
import type { DeserializedBytes } from '../../topics/deserializers.ts'
import { CopyButton } from '../components/copy.tsx'
import { formatBytes } from '../components/format.ts'
import { HexView } from '../components/hex.tsx'
import { JsonView } from '../components/json-view.tsx'
import { linkTo } from '../location.ts'
import { rawBytes } from './preview.tsx'

const FORMS = { json: 'JSON', text: 'Text', bytes: 'Hex' } as const
type Form = keyof typeof FORMS
const TYPES = { AVRO: 'Avro', JSON: 'JSON', PROTOBUF: 'Protobuf' } as const
/** A key that fits beside its heading, and has no spaces that a line would hide. */
const SHORT_KEY = /^\S{1,40}$/

interface BytesViewProps {
  readonly title: string
  readonly of: DeserializedBytes
  /** Link to the search for these bytes in all topics. */
  readonly searchLink?: string | undefined
  readonly onSave: () => void
}

/** Shows a key or value in its detected format, or in the format that the user selects. */
export function BytesView({ title, of: shown, searchLink, onSave }: BytesViewProps) {
  const { kind, text, length, deserialized } = shown
  const decoded = deserialized ? undefined : shown.decoded
  const [chosen, setChosen] = useState<Form>()
  if (kind === 'none' || length === 0) {
    return (
      <section class="bytes-of">
        <h2>{title}</h2> <span class="aside">{kind === 'none' ? 'null' : 'empty'}</span>
      </section>
    )
  }
  const { json, label } = structured(shown)
  const form =
    chosen !== undefined && chosen !== 'json' ? chosen : json === undefined ? kind : 'json'
  const bytes = rawBytes(shown)
  const plain = () => (kind === 'bytes' ? new TextDecoder().decode(bytes) : text)
  const linked = () => (searchLink ? <a href={searchLink}>{plain()}</a> : plain())
  const isInline = title === 'Key' && form === 'text' && SHORT_KEY.test(plain())
  return (
    <section class="bytes-of">
      <div class="tools">
        <h2>{title}</h2>
        {isInline && <code>{linked()}</code>}
        <fieldset>
          <legend class="unseen">Show the {title.toLowerCase()} as</legend>
          {(Object.keys(FORMS) as Form[]).map((each) => (
            <button
              key={each}
              type="button"
              aria-pressed={each === form}
              disabled={each === 'json' && json === undefined}
              onClick={() => setChosen(each)}
            >
              {each === 'json' ? label : FORMS[each]}
            </button>
          ))}
        </fieldset>
        <CopyButton
          label={`Copy ${title.toLowerCase()}`}
          text={() => (form === 'json' ? json! : plain())}
        />
        <button type="button" onClick={onSave}>
          Save
        </button>
        {searchLink && <a href={searchLink}>Find in all topics</a>}
        <small>
          {bytes.length < length ? `the first ${formatBytes(bytes.length)} of ` : ''}
          {formatBytes(length)}
          {decoded && <Schema of={decoded} />}
          {deserialized?.problem && `, invalid ${deserialized.format}: ${deserialized.problem}`}
        </small>
      </div>
      {form === 'json' && shown.isDecodedTruncated && (
        <small>
          Only the start of the decoded {title.toLowerCase()} is shown. <code>samsa records</code>{' '}
          prints all of it.
        </small>
      )}
      {form === 'json' && <JsonView text={decoded?.readable ?? json!} />}
      {form === 'text' && !isInline && <pre class="plain">{linked()}</pre>}
      {form === 'bytes' && <HexView label={`Bytes of the ${title.toLowerCase()}`} bytes={bytes} />}
    </section>
  )
}

/** Returns the JSON form of the bytes, if they have one, and the name of its format. */
function structured({ kind, text, decoded, deserialized }: DeserializedBytes): {
  json: string | undefined
  label: string
} {
  if (deserialized?.json !== undefined)
    return { json: deserialized.json, label: deserialized.format }
  const label = decoded ? TYPES[decoded.schema.schemaType] : FORMS.json
  if (decoded && 'json' in decoded) return { json: decoded.json, label }
  return { json: kind === 'json' ? text : undefined, label }
}

/** Links to the schema that the bytes refer to, and shows any decoding error. */
const Schema = ({ of: { schema, ...decoded } }: { of: DecodedPart }) => (
  <>
    {', schema '}
    {'file' in schema ? (
      schema.file
    ) : (
      <a href={linkTo(['schemas', schema.subject], { version: schema.version })}>
        {schema.subject}, version {schema.version}
      </a>
    )}
    {'problem' in decoded && `, failed to decode: ${decoded.problem}`}
  </>
)
