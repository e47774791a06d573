import { useState } from 'preact/hooks'
import type { DisplayBytes } from '../../../records/display-bytes.js'
import type { DecodedData } from '../../../schema-registry/decoding/decoder.js'
import { CopyButton } from '../components/copy.js'
import { formatBytes } from '../components/format.js'
import { HexView } from '../components/hex.js'
import { JsonView } from '../components/json-view.js'
import { linkTo } from '../location.js'
import { rawBytes } from './preview.js'

const FORMS = { json: 'JSON', text: 'Text', bytes: 'Hex' } as const
type Form = keyof typeof FORMS
const TYPES = { AVRO: 'Avro', JSON: 'JSON', PROTOBUF: 'Protobuf' } as const

interface BytesViewProps {
  readonly title: string
  readonly of: DisplayBytes
  readonly onSave: () => void
}

/** Shows a key or value in its detected format, or in the format that the user selects. */
export function BytesView({ title, of: shown, onSave }: BytesViewProps) {
  const { kind, text, length, decoded } = shown
  const [chosen, setChosen] = useState<Form>()
  if (kind === 'none' || length === 0) {
    return (
      <section class="bytes-of">
        <h2>{title}</h2> <span class="aside">{kind === 'none' ? 'null' : 'empty'}</span>
      </section>
    )
  }
  const json = decoded && 'json' in decoded ? decoded.json : kind === 'json' ? text : undefined
  const form = chosen ?? (json === undefined ? kind : 'json')
  const bytes = rawBytes(shown)
  const plain = () => (kind === 'bytes' ? new TextDecoder().decode(bytes) : text)
  return (
    <section class="bytes-of">
      <div class="tools">
        <h2>{title}</h2>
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
              {each === 'json' && decoded ? TYPES[decoded.schema.schemaType] : FORMS[each]}
            </button>
          ))}
        </fieldset>
        <CopyButton text={() => (form === 'json' ? json! : plain())} />
        <button type="button" onClick={onSave}>
          Save
        </button>
        <small>
          {bytes.length < length ? `the first ${formatBytes(bytes.length)} of ` : ''}
          {formatBytes(length)}
          {decoded ? <Schema of={decoded} /> : schemaIn(shown, bytes)}
        </small>
      </div>
      {form === 'json' && shown.isDecodedTruncated && (
        <small>
          Only the start of the decoded {title.toLowerCase()} is shown. <code>samsa records</code>{' '}
          prints all of it.
        </small>
      )}
      {form === 'json' && <JsonView text={json!} />}
      {form === 'text' && <pre class="plain">{plain()}</pre>}
      {form === 'bytes' && <HexView label={`Bytes of the ${title.toLowerCase()}`} bytes={bytes} />}
    </section>
  )
}

/** Links to the schema that the bytes refer to, and shows any decoding error. */
const Schema = ({ of: decoded }: { of: DecodedData }) => {
  const { subject, version } = decoded.schema
  return (
    <>
      {', schema '}
      <a href={linkTo(['schemas', subject], { version })}>
        {subject}, version {version}
      </a>
      {'problem' in decoded && `, failed to decode: ${decoded.problem}`}
    </>
  )
}

/** Detects the Confluent wire format: a zero byte followed by the schema ID. */
function schemaIn({ kind }: DisplayBytes, bytes: Uint8Array<ArrayBuffer>): string {
  if (kind !== 'bytes' || bytes.length <= 5 || bytes[0] !== 0) return ''
  const id = new DataView(bytes.buffer).getUint32(1)
  return id < 1_000_000 ? `; possibly encoded with schema ID ${id}` : ''
}
