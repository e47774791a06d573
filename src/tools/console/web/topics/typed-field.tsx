import { parseOptionalInteger } from '../../../../util/input-values.ts'
import type { DisplayBytes } from '../../../record-io/display/display-bytes.ts'
import type { SerializedText } from '../../schemas/serialize-text.ts'
import type { SchemaName } from '../../topics/schema-routes.ts'
import { ApiError, postQuery } from '../api.ts'
import { Select, TextField } from '../components/form.tsx'
import { pathOf } from './use-messages.ts'

/** A key, value or header value in the produce form. */
export interface Typed {
  /** `schema` is text that is serialized with a subject or with a topic's file. */
  readonly kind: DisplayBytes['kind'] | 'schema'
  readonly text: string
  readonly subject?: string
  /** The topic's schema file, which applies instead of a subject. */
  readonly file?: string
  /** Empty for the latest version. */
  readonly version?: string
  /** The Protobuf message type; empty for the first one. */
  readonly message?: string
  /** The stored bytes of a decoded value, until the user edits it. */
  readonly original?: Typed | undefined
}

const FORMS = [
  ['text', 'Text'],
  ['json', 'JSON'],
  ['bytes', 'Base64'],
  ['none', 'null'],
] as const

/** Prepares a stored key or value for editing, as JSON if it was decoded with a schema. */
export function typedOf({ kind, text, decoded }: DisplayBytes): Typed {
  if (decoded === undefined || !('json' in decoded)) return { kind, text }
  const { schema, message = '' } = decoded
  const choice =
    'file' in schema
      ? { file: schema.file, message }
      : { subject: schema.subject, version: String(schema.version), message }
  return { kind: 'schema', text: decoded.json, ...choice, original: { kind, text } }
}

export const typedSchema = ({ message = '', ...name }: SchemaName) => ({ ...name, message })

interface Subjects {
  readonly names: readonly string[]
  /** The schema of this part of the topic's records. */
  readonly own: SchemaName | undefined
  /** The subject that clients would use for it. */
  readonly usual: string
}

interface TypedFieldProps {
  readonly label: string
  readonly typed: Typed
  readonly lines?: number
  /** Enables the Schema format. */
  readonly subjects?: Subjects
  readonly onTyped: (typed: Typed) => void
}

/** A text input with a format selector. */
export function TypedField({ label, typed, lines = 1, subjects, onTyped }: TypedFieldProps) {
  const { kind, text, subject = '', file, version = '', message = '', original } = typed
  const edit = (change: Partial<Typed>) => onTyped({ ...typed, original: undefined, ...change })
  const withKind = (kind: Typed['kind']): Partial<Typed> => {
    if (kind !== 'schema' || (typed.subject ?? file) !== undefined) return { kind }
    return { kind, ...typedSchema(subjects!.own ?? { subject: subjects!.usual }) }
  }
  const textKind = subjects?.own ? 'schema' : 'text'
  const field = (title: string, name: keyof Typed) => ({
    label: `${label} ${title}`,
    onValue: (value: string) => edit({ [name]: value }),
  })
  return (
    <>
      <div class="typed">
        <TextField
          label={label}
          lines={lines}
          value={kind === 'none' ? '' : text}
          placeholder={kind === 'none' ? 'null' : kind === 'schema' ? 'JSON' : ''}
          onValue={(text) => edit({ ...withKind(kind === 'none' ? textKind : kind), text })}
        />
        <Select<Typed['kind']>
          label={`${label} format`}
          hideLabel
          value={kind}
          onValue={(kind) => edit(kind === original?.kind ? original : withKind(kind))}
          options={subjects ? [...FORMS, ['schema', 'Schema']] : FORMS}
        />
      </div>
      {kind === 'schema' && subjects && (
        <div class="schema-choice">
          {file === undefined ? (
            <>
              <TextField
                {...field('subject', 'subject')}
                required
                value={subject}
                suggestions={subjects.names}
              />
              <TextField
                {...field('schema version', 'version')}
                placeholder="latest"
                value={version}
              />
            </>
          ) : (
            <small>Schema file {file}, without a schema id</small>
          )}
          <TextField
            {...field('message type', 'message')}
            placeholder="Protobuf only"
            value={message}
          />
        </div>
      )}
    </>
  )
}

export const needsSerializing = ({ kind, original }: Typed): boolean =>
  kind === 'schema' && original === undefined

type Payload = string | null | { readonly base64: string }

/** Converts form input to the server's format. @throws TypeError, ApiError */
export async function toPayload(
  topic: string,
  what: string,
  typed: Typed,
  onWarning: (message: string) => void,
): Promise<Payload> {
  const { kind, text } = typed.original ?? typed
  if (kind === 'none') return null
  if (kind === 'bytes') return { base64: text }
  if (kind === 'schema') return serialize(topic, what, typed, onWarning)
  if (kind === 'json') {
    try {
      JSON.parse(text)
    } catch (error) {
      throw new TypeError(`The ${what} is not valid JSON: ${(error as Error).message}`)
    }
  }
  return text
}

async function serialize(
  topic: string,
  what: string,
  typed: Typed,
  onWarning: (message: string) => void,
): Promise<Payload> {
  const { text: json, subject = '' } = typed
  if (typed.file === undefined && subject.trim() === '')
    throw new TypeError(`Enter the subject of the ${what}.`)
  const version = parseOptionalInteger('Schema version', typed.version ?? '', { min: 1 })
  const body = { json, part: what, message: typed.message?.trim() || undefined }
  try {
    const { base64, warnings = [] } = await (typed.file === undefined
      ? postQuery<SerializedText>(`api/schemas/${encodeURIComponent(subject.trim())}/serialize`, {
          ...body,
          version,
        })
      : postQuery<SerializedText>(`${pathOf(topic)}/serialize`, body))
    for (const warning of warnings) onWarning(`Warning for the ${what}: ${warning}`)
    return { base64 }
  } catch (error) {
    if (!(error instanceof ApiError)) throw error
    throw new ApiError(error.code, `Cannot serialize the ${what}: ${error.message}`, error.status)
  }
}
