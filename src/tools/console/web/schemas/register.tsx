import { useState } from 'preact/hooks'
import type { SchemaType } from '../../../schema-registry/model.ts'
import type { CompatibilityVerdict } from '../../../schema-registry/registry.ts'
import type { SchemaDetail } from '../../schemas/routes.ts'
import { post, postQuery, useQuery } from '../api.ts'
import { Dialog, useDialog } from '../components/dialog.tsx'
import { Pending } from '../components/display.tsx'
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
  const open = useDialog()
  return (
    <button
      type="button"
      class="main"
      onClick={() => open((close) => <RegisterDialog {...props} onClose={close} />)}
    >
      {props.action}
    </button>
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
  const [checked, setChecked] = useState<{ draft: Draft; result: CompatibilityVerdict }>()
  const { subject: typedSubject, ...body } = draft
  // An existing subject is used as it is.
  const subject = initial.subject || typedSubject.trim()
  const path = `api/schemas/${encodeURIComponent(subject)}`
  const bind = <K extends keyof Draft>(name: K) => ({
    value: draft[name],
    onValue: (value: Draft[K]) => setDraft({ ...draft, [name]: value }),
  })
  const check = async (signal: AbortSignal) => {
    setChecked(undefined)
    const result = await postQuery<CompatibilityVerdict>(`${path}/check`, body, { signal })
    setChecked({ draft, result })
  }
  const register = async () => {
    if (subject === '') throw new TypeError('Enter a subject, such as orders-value.')
    setChecked(undefined)
    const { version } = await post<{ version: number }>(`${path}/register`, body)
    navigate(linkTo(['schemas', subject], { version }))
    onDone()
  }
  return (
    <Form
      action="Register"
      onSubmit={register}
      other={{
        action: 'Check compatibility',
        onClick: check,
        disabled: subject === '' || draft.schema === '',
      }}
    >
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
      {checked?.draft === draft && <Verdict of={checked.result} />}
    </Form>
  )
}

function Verdict({ of }: { of: CompatibilityVerdict }) {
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
