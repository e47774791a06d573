import { useState } from 'preact/hooks'
import type { SchemaType } from '../../../schema-registry/model.ts'
import type { CompatibilityVerdict } from '../../../schema-registry/registry.ts'
import type { SchemaDetail } from '../../schemas/routes.ts'
import { ApiError, post, postQuery, toApiError, useQuery } from '../api.ts'
import { Dialog } from '../components/dialog.tsx'
import { ErrorAlert, Pending } from '../components/display.tsx'
import { Form, Select, TextField } from '../components/form.tsx'
import { linkTo, navigate } from '../location.ts'

const TYPES = [
  ['AVRO', 'Avro'],
  ['PROTOBUF', 'Protobuf'],
  ['JSON', 'JSON Schema'],
] as const

interface Draft {
  readonly subject: string
  readonly schemaType: SchemaType
  readonly schema: string
  /** One `NAME=SUBJECT:VERSION` per line. */
  readonly references: string
}

const EMPTY: Draft = { subject: '', schemaType: 'AVRO', schema: '', references: '' }

interface RegisterProps {
  /** The label of the button and the title of the dialog. */
  readonly action: string
  /** Loads the version that the user starts from. */
  readonly base?: () => Promise<SchemaDetail>
  readonly onRegistered?: () => void
}

/** Opens a dialog that checks and registers a schema. */
export function RegisterButton(props: RegisterProps) {
  const [isOpen, setOpen] = useState(false)
  return (
    <>
      <button type="button" class="main" onClick={() => setOpen(true)}>
        {props.action}
      </button>
      {isOpen && <RegisterDialog {...props} onClose={() => setOpen(false)} />}
    </>
  )
}

function RegisterDialog(props: RegisterProps & { readonly onClose: () => void }) {
  const { action, base, onRegistered, onClose } = props
  const { value, error } = useQuery(async () => (base ? draftOf(await base()) : EMPTY), [])
  const done = () => {
    onClose()
    onRegistered?.()
  }
  return (
    <Dialog key={Boolean(value)} title={action} wide onClose={onClose}>
      {value ? <RegisterForm initial={value} onDone={done} /> : <Pending error={error} />}
    </Dialog>
  )
}

const draftOf = ({ subject, schemaType, text, references }: SchemaDetail): Draft => ({
  subject,
  schemaType,
  schema: text,
  references: references.map((each) => `${each.name}=${each.subject}:${each.version}`).join('\n'),
})

function RegisterForm({ initial, onDone }: { initial: Draft; onDone: () => void }) {
  const [draft, setDraft] = useState(initial)
  const [checked, setChecked] = useState<{
    draft: Draft
    result: CompatibilityVerdict | ApiError
  }>()
  const { subject: typedSubject, ...body } = draft
  // An existing subject is used as it is.
  const subject = initial.subject || typedSubject.trim()
  const path = `api/schemas/${encodeURIComponent(subject)}`
  const bind = <K extends keyof Draft>(name: K) => ({
    value: draft[name],
    onValue: (value: Draft[K]) => setDraft({ ...draft, [name]: value }),
  })
  const check = async () => {
    const result = await postQuery<CompatibilityVerdict>(`${path}/check`, body).catch(toApiError)
    setChecked({ draft, result })
  }
  const register = async () => {
    setChecked(undefined)
    const { version } = await post<{ version: number }>(`${path}/register`, body)
    navigate(linkTo(['schemas', subject], { version }))
    onDone()
  }
  return (
    <Form action="Register" onSubmit={register}>
      <div class="schema-choice">
        <TextField
          label="Subject"
          required
          placeholder="orders-value"
          disabled={initial.subject !== ''}
          {...bind('subject')}
        />
        <Select label="Type" options={TYPES} {...bind('schemaType')} />
      </div>
      <TextField label="Schema" required lines={11} {...bind('schema')} />
      <TextField
        label="References"
        lines={2}
        help="One NAME=SUBJECT:VERSION per line. NAME is an Avro type, a Protobuf import or a $ref."
        {...bind('references')}
      />
      <button type="button" disabled={subject === '' || draft.schema === ''} onClick={check}>
        Check compatibility
      </button>
      {checked?.draft === draft && <Verdict of={checked.result} />}
    </Form>
  )
}

function Verdict({ of }: { of: CompatibilityVerdict | ApiError }) {
  if (of instanceof ApiError) return <ErrorAlert error={of} />
  return (
    <ul class="findings" aria-label="Compatibility check" aria-live="polite">
      <li class={of.isCompatible ? 'good' : 'bad'}>
        {of.messages.map((message, i) => (
          <p key={i}>{message}</p>
        ))}
      </li>
    </ul>
  )
}
