import type { ComponentType } from 'preact'
import type { ErrorView } from '../../reference/routes.ts'
import type { ApiSummary } from '../../reference/views.ts'
import { get, useQuery } from '../api.ts'
import { EmptyState, InlineMarkdown, Pending, Tag } from '../components/display.tsx'
import { SearchField } from '../components/form.tsx'
import { GlossaryText } from '../components/glossary-text.tsx'
import type { PageProps } from '../location.ts'
import { linkTo, navigate, numberIn } from '../location.ts'
import { ApiPage } from './api-page.tsx'
import { Glossary, RequestFlows } from './basics.tsx'
import { Labs } from './labs.tsx'
import { Rules } from './rules.tsx'

interface ReferencePart {
  readonly title: string
  /** Placeholder of the search field, if the section has one. */
  readonly search?: string
  readonly content: ComponentType<{ search: string; selected: string | undefined }>
}

/** Sections by URL segment. Any other segment is an API name. */
const PARTS: Readonly<Record<string, ReferencePart>> = {
  '': { title: 'APIs', search: 'Search APIs: offset, 9', content: Apis },
  errors: { title: 'Errors', search: 'Search errors: rebalance, 27', content: Errors },
  rules: { title: 'Rules', search: 'Search rules: sequence overflow', content: Rules },
  conversations: { title: 'Request flows', content: RequestFlows },
  terms: { title: 'Glossary', content: Glossary },
  labs: { title: 'Labs', content: Labs },
}

/** Shows the protocol reference: APIs, errors, rules, request flows, glossary and labs. */
export function ReferencePage({ place }: PageProps) {
  const [name = ''] = place.path
  const search = place.query.search ?? ''
  const version = numberIn(place.query.version)
  const part = Object.hasOwn(PARTS, name) ? PARTS[name] : undefined
  if (part === undefined) return <ApiPage name={name} version={version} />
  return (
    <div class="reference">
      <div class="tools">
        <h1>Reference</h1>
        <nav aria-label="Reference" class="tools">
          {Object.entries(PARTS).map(([path, { title }]) => (
            <a
              key={path}
              href={linkTo(path === '' ? ['reference'] : ['reference', path])}
              aria-current={path === name ? 'true' : undefined}
            >
              {title}
            </a>
          ))}
        </nav>
        {part.search && (
          <SearchField
            label="Search"
            placeholder={part.search}
            value={search}
            onValue={(search) =>
              navigate(linkTo(['reference', ...place.path], { search }), { replace: true })
            }
          />
        )}
      </div>
      <part.content search={search} selected={place.query.term} />
    </div>
  )
}

/** Returns whether the texts contain every search word. A numeric search matches only `number`. */
function isFound(search: string, number: number, ...texts: readonly string[]): boolean {
  if (/^\s*-?\d+\s*$/.test(search)) return Number(search) === number
  const all = texts.join(' ').toLowerCase()
  return search
    .toLowerCase()
    .split(/\s+/)
    .every((word) => all.includes(word))
}

function Apis({ search }: { search: string }) {
  const { value, error } = useQuery(
    (signal) => get<readonly ApiSummary[]>('api/reference/apis', { signal }),
    [],
  )
  if (value === undefined) return <Pending error={error} />
  const found = value.filter(({ name, key, purpose }) => isFound(search, key, name, purpose))
  return (
    <>
      <p class="hint">
        Every request starts with an API key and an API version. Showing {found.length} of{' '}
        {value.length} APIs.
      </p>
      <ul class="entries">
        {found.map(({ name, key, versions, served, between, purpose }) => (
          <li key={name}>
            <h2>
              <a href={linkTo(['reference', name])}>{name}</a> <Tag>key {key}</Tag>{' '}
              <Tag>
                v{served[0]}–{served[1]}
              </Tag>{' '}
              {versions[0] < served[0] && <small>earlier versions are not served</small>}
            </h2>
            <p>
              <InlineMarkdown text={purpose} />
            </p>
            <small>{between}</small>
          </li>
        ))}
      </ul>
    </>
  )
}

function Errors({ search }: { search: string }) {
  const { value, error } = useQuery(
    (signal) => get<readonly ErrorView[]>('api/reference/errors', { signal }),
    [],
  )
  if (value === undefined) return <Pending error={error} />
  const found = value.filter(({ name, code, meaning, cause }) =>
    isFound(search, code, name, meaning, cause),
  )
  if (found.length === 0) return <EmptyState title={`No errors match "${search}"`} />
  return (
    <ul class="entries">
      {found.map(({ name, code, meaning, cause, reaction, retriable }) => (
        <li key={name}>
          <h2 id={name}>
            {name} <Tag>{code}</Tag> {retriable && <Tag tone="accent">retriable</Tag>}
          </h2>
          {[meaning, cause, reaction.replace(/^It /, 'The client ')].map(
            (text) =>
              text && (
                <p key={text}>
                  <GlossaryText text={text} />
                </p>
              ),
          )}
        </li>
      ))}
    </ul>
  )
}
