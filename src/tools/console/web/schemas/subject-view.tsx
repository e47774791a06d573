import type { ComponentChildren } from 'preact'
import type { SubjectDetail } from '../../schemas/overview.ts'
import type { SchemaDetail } from '../../schemas/routes.ts'
import { get, useQuery } from '../api.ts'
import { CopyButton } from '../components/copy.tsx'
import { ErrorAlert, Pending, PropertyList, Tag } from '../components/display.tsx'
import { Select } from '../components/form.tsx'
import { formatTimestamp } from '../components/format.ts'
import { Split } from '../components/split.tsx'
import { type Column, Table } from '../components/table.tsx'
import { type ConsoleLocation, linkTo, navigate } from '../location.ts'
import { Changes, CompatibilityResult } from './comparison.tsx'
import { DeleteButton } from './delete.tsx'
import { RegisterButton } from './register.tsx'

const POLL_MS = 3000
const NONE = 'none'

type Version = SubjectDetail['versions'][number]

const columns: readonly Column<Version>[] = [
  {
    title: 'Version',
    sortBy: (row) => row.version,
    width: 'minmax(9ch, 1fr)',
    cell: ({ version, deleted }) => (
      <>
        {version} {deleted && <Tag>deleted</Tag>}
      </>
    ),
  },
  { title: 'ID', sortBy: (row) => row.id, width: '8ch', align: 'right', cell: ({ id }) => id },
  {
    title: 'Last updated',
    sortBy: (row) => row.timestamp,
    width: '29ch',
    from: 360,
    cell: (each) => formatTimestamp(each.timestamp),
  },
]

/** Shows the versions of a subject and the selected schema, optionally as a diff. */
export function SubjectView({ subject, place }: { subject: string; place: ConsoleLocation }) {
  const path = `api/schemas/${encodeURIComponent(subject)}`
  const { value, error, reload } = useQuery(
    (signal) => get<SubjectDetail>(path, { signal }),
    [path],
    POLL_MS,
  )
  if (value === undefined) return <Pending error={error} />
  const { versions, compatibility, isDefault, mode } = value
  const shown = versions.find(({ version }) => `${version}` === place.query.version) ?? versions[0]!
  const since = versions.find(({ version }) => `${version}` === place.query.since)
  const show = (version: number, other?: number) =>
    navigate(linkTo(['schemas', subject], { version, since: other }), { replace: true })
  const isDeleted = versions.every(({ deleted }) => deleted)
  const numbers = versions.map(({ version }) => version)
  const leave = () => navigate(linkTo(['schemas']))
  return (
    <>
      <header class="tools">
        <a href={linkTo(['schemas'])}>Schemas</a>
        <h1>{subject}</h1>
        <small>
          {compatibility}
          {isDefault && ' by default'} · {mode}
        </small>
        <span class="gap" />
        <RegisterButton
          action="New version"
          base={() => get<SchemaDetail>(`${path}/${shown.version}`)}
          onRegistered={reload}
        />
        <DeleteButton
          subject={subject}
          versions={numbers}
          permanent={isDeleted}
          onDeleted={leave}
        />
      </header>
      {error && <ErrorAlert error={error} />}
      <Split label="Versions and schema" first={30}>
        <Table
          label={`Versions of ${subject}`}
          columns={columns}
          count={versions.length}
          rowAt={(index) => versions[index]}
          keyOf={({ version }) => version}
          selected={versions.indexOf(shown)}
          onSelect={(index) => show(versions[index]!.version, since?.version)}
        />
        <Schema
          path={`${path}/${shown.version}`}
          since={since === shown ? undefined : since?.version}
          others={versions.filter((each) => each !== shown).map(({ version }) => version)}
          onSince={(version) => show(shown.version, version)}
        >
          <DeleteButton
            subject={subject}
            version={shown.version}
            versions={numbers}
            permanent={shown.deleted}
            onDeleted={shown.deleted && versions.length === 1 ? leave : reload}
          />
        </Schema>
      </Split>
    </>
  )
}

interface SchemaProps {
  readonly path: string
  readonly since: number | undefined
  readonly others: readonly number[]
  readonly onSince: (version: number | undefined) => void
  /** Additional buttons. */
  readonly children: ComponentChildren
}

function Schema({ path, since, others, onSince, children }: SchemaProps) {
  const { value: schema, error } = useQuery(
    (signal) => get<SchemaDetail>(path, { query: { since }, signal }),
    [path, since],
  )
  if (schema === undefined) return <Pending error={error} />
  const { comparison, version, text } = schema
  return (
    <article class="schema" aria-label={`Version ${version}`}>
      <div class="tools">
        <h2>Version {version}</h2>
        <span class="gap" />
        {others.length > 0 && (
          <Select
            label="Compare with"
            value={since === undefined ? NONE : `${since}`}
            options={[NONE, ...others.map((each) => [`${each}`, `version ${each}`] as const)]}
            onValue={(chosen) => onSince(chosen === NONE ? undefined : Number(chosen))}
          />
        )}
        <CopyButton text={() => text} />
        {children}
      </div>
      {error && <ErrorAlert error={error} />}
      <PropertyList of={propertiesOf(schema)} />
      {comparison === undefined ? (
        // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it
        <pre class="plain" tabIndex={0}>
          {text}
        </pre>
      ) : (
        <>
          <CompatibilityResult of={comparison} older={since!} newer={version} />
          <Changes of={comparison.changes} />
        </>
      )}
    </article>
  )
}

const propertiesOf = ({ schemaType, id, guid, references, metadata, ruleSet }: SchemaDetail) => [
  ['Type', schemaType] as const,
  ['ID', id] as const,
  ['GUID', <code>{guid}</code>] as const,
  ...(references.length === 0 ? [] : [['References', <References of={references} />] as const]),
  ...(metadata ? [['Metadata', <code>{JSON.stringify(metadata)}</code>] as const] : []),
  ...(ruleSet ? [['Rules', <code>{JSON.stringify(ruleSet)}</code>] as const] : []),
]

const References = ({ of }: { of: SchemaDetail['references'] }) => (
  <>
    {of.map(({ name, subject, version }) => (
      <span key={name}>
        <a href={linkTo(['schemas', subject], { version })}>
          {subject}, version {version}
        </a>{' '}
        as <code>{name}</code>{' '}
      </span>
    ))}
  </>
)
