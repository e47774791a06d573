import type { ApiView, FieldView, MessageView } from '../../reference/views.ts'
import { get, useQuery } from '../api.ts'
import { InlineMarkdown, Pending, Tag } from '../components/display.tsx'
import { Select } from '../components/form.tsx'
import { GlossaryText } from '../components/glossary-text.tsx'
import { linkTo, navigate } from '../location.ts'
import { ApiExample } from './example.tsx'

/** Shows the fields of one API version (default: the latest). */
export function ApiPage({ name, version }: { name: string; version: number | undefined }) {
  const { value: api, error } = useQuery(
    (signal) => get<ApiView>(`api/reference/apis/${encodeURIComponent(name)}`, { signal }),
    [name],
  )
  if (api === undefined) return <Pending error={error} />
  const [first, last] = api.versions
  const shown = Math.min(last, Math.max(first, version ?? last))
  const versions = Array.from({ length: last - first + 1 }, (_, i) => last - i).map(
    (each) => [`${each}`, each < api.served[0] ? `${each} (not served)` : `${each}`] as const,
  )
  const showVersion = (next: string) =>
    navigate(linkTo(['reference', name], { version: next }), { replace: true })
  return (
    <article class="reference">
      <p>
        <a href={linkTo(['reference'])}>All APIs</a>
      </p>
      <h1>
        {api.name} <Tag>key {api.key}</Tag>
      </h1>
      <p class="hint">{api.between}</p>
      <p>
        <GlossaryText text={api.purpose} />
      </p>
      <p class="tools">
        <Select label="Version" value={String(shown)} options={versions} onValue={showVersion} />
        <a href={linkTo(['inspector', 'new'], { api: name, version: shown })}>Send a request</a>
        <a href={linkTo(['inspector'], { filter: `api:${name}` })}>Show captured requests</a>
      </p>
      <p>
        {shown === first ? `v${shown} is the first version. ` : `New in v${shown}: `}
        <InlineMarkdown text={api.changes[shown] ?? (shown === first ? '' : 'no field changes.')} />
      </p>
      {shown < api.served[0] && (
        <p>
          <Tag tone="warn">not served</Tag> Kafka 4.0 has removed this version. The broker serves v
          {api.served[0]}–{api.served[1]}.
        </p>
      )}
      {api.rules.length > 0 && <RuleLinks rules={api.rules} />}
      <Message title="Request" message={api.request} version={shown} />
      <Message title="Response" message={api.response} version={shown} />
      <ApiExample key={name} name={api.name} shownVersion={shown} />
      {api.errors.length > 0 && <PossibleErrors errors={api.errors} />}
      <h2>Version history</h2>
      <dl class="changes">
        {Object.entries(api.changes)
          .reverse()
          .map(([version, change]) => (
            <div key={version}>
              <dt>
                <a href={linkTo(['reference', name], { version })}>v{version}</a>
              </dt>
              <dd>
                <InlineMarkdown text={change} />
              </dd>
            </div>
          ))}
      </dl>
    </article>
  )
}

interface MessageProps {
  readonly title: string
  readonly message: MessageView
  readonly version: number
}

const Message = ({ title, message, version }: MessageProps) => (
  <>
    <h2>
      {title} <Tag>header v{message.headerVersions[version]}</Tag>
    </h2>
    <FieldTable fields={message.fields} version={version} />
  </>
)

function FieldTable({ fields, version }: { fields: readonly FieldView[]; version: number }) {
  const rows = flat(fields, version, 0)
  if (rows.length === 0) return <p class="hint">No fields.</p>
  return (
    <table class="schema">
      <thead>
        <tr>
          <th>Field</th>
          <th>Type</th>
          <th>Description</th>
        </tr>
      </thead>
      <tbody>
        {rows.map(({ field, depth, path }) => (
          <tr key={path}>
            <td style={{ paddingLeft: `${depth * 16 + 8}px` }}>
              <code>{field.name}</code>{' '}
              {field.versions[0] === version && version > 0 && <Tag tone="accent">new</Tag>}
            </td>
            <td>
              <code>{field.type}</code> {isNullable(field, version) && <Tag>nullable</Tag>}{' '}
              {field.tag !== undefined && <Tag>tag {field.tag}</Tag>}
            </td>
            <td>
              <GlossaryText text={field.text} />
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  )
}

const isNullable = ({ nullable }: FieldView, version: number): boolean =>
  nullable !== undefined && version >= nullable[0] && version <= nullable[1]

interface Row {
  readonly field: FieldView
  readonly depth: number
  readonly path: string
}

/** Flattens the fields of a version in pre-order. */
function flat(fields: readonly FieldView[], version: number, depth: number, above = ''): Row[] {
  return fields
    .filter(({ versions }) => version >= versions[0] && version <= versions[1])
    .flatMap((field) => {
      const path = `${above}${field.name}`
      return [{ field, depth, path }, ...flat(field.fields ?? [], version, depth + 1, `${path}.`)]
    })
}

function PossibleErrors({ errors }: Pick<ApiView, 'errors'>) {
  return (
    <>
      <h2>Possible errors</h2>
      <p class="tools">
        {errors.map((error) => (
          <a key={error} href={linkTo(['reference', 'errors'], { search: error })}>
            {error}
          </a>
        ))}
      </p>
    </>
  )
}

function RuleLinks({ rules }: Pick<ApiView, 'rules'>) {
  return (
    <>
      <h2>Rules</h2>
      <ul class="rule-links">
        {rules.map((title) => (
          <li key={title}>
            <a href={linkTo(['reference', 'rules'], { search: title })}>{title}</a>
          </li>
        ))}
      </ul>
    </>
  )
}
