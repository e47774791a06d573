import { useState } from 'preact/hooks'
import { listed } from '../../../../util/format.ts'
import type { ActivityLine } from '../../../diagnostics/diagnosis/activity/model.ts'
import type { ClientSummary } from '../../clients/clients.ts'
import { InlineMarkdown, Tag } from '../components/display.tsx'
import { Findings } from '../components/findings.tsx'
import { formatAge, formatNumber } from '../components/format.ts'
import { linkTo } from '../location.ts'

/** Kafka Streams puts a UUID in its client ids. Its first group is enough to tell them apart. */
const UUID_REST = /([\da-f]{8})(?:-[\da-f]{4}){3}-[\da-f]{12}/g

export const ClientTable = ({ clients }: { clients: readonly ClientSummary[] }) => (
  <table class="client-table" aria-label="Clients">
    <thead>
      <tr>
        <th>Client</th>
        <th class="wide">Role</th>
        <th>Group</th>
        <th class="wide">Topics</th>
        <th class="number">Lag</th>
        <th class="wide">Last request</th>
      </tr>
    </thead>
    <tbody>
      {clients.map((client) => (
        <Client key={`${client.name} ${client.label}`} client={client} />
      ))}
    </tbody>
  </table>
)

const Sentence = ({ line }: { line: ActivityLine }) => (
  <p>
    {line.text} <small>[{line.state}]</small>
  </p>
)

export const OtherClients = ({ lines }: { lines: readonly ActivityLine[] }) =>
  lines.length === 0 ? null : (
    <details open>
      <summary>Other recent clients ({lines.length})</summary>
      <dl class="other-clients">
        {lines.map((line, i) => (
          <div key={i}>
            <dt>{line.name}</dt>
            <dd>
              <Sentence line={line} />
            </dd>
          </div>
        ))}
      </dl>
    </details>
  )

function Client({ client }: { client: ClientSummary }) {
  const { name, label, hasProblem, hasNote, sentences, roles, groups, topics, lag, lastRequest } =
    client
  const [isOpen, setOpen] = useState(false)
  const role = roles.join(', ')
  const topicNames = topics.length === 0 ? '' : listed(topics)
  const last = lastRequest && `${lastRequest.api}, ${formatAge(lastRequest.ageMs)}`
  return (
    <>
      <tr>
        <td>
          <button
            type="button"
            aria-expanded={isOpen}
            title={name}
            onClick={() => setOpen(!isOpen)}
          >
            {name.replace(UUID_REST, '$1…')}
          </button>{' '}
          {hasProblem && <Tag tone="warn">problem</Tag>}
          {hasNote && !hasProblem && <Tag>note</Tag>}
          {groups.length === 0 && (
            <small class="narrow">
              {role} {topicNames}
            </small>
          )}
        </td>
        <td class="wide">{role}</td>
        <td>
          {groups.length === 0 &&
            (label === 'other connections' || label === 'without a group') && (
              <small>{label}</small>
            )}
          {groups.map((groupId) => (
            <a key={groupId} href={linkTo(['groups', groupId])}>
              {groupId}
            </a>
          ))}
        </td>
        <td class="wide">{topicNames}</td>
        <td class="number">{lag !== null && formatNumber(lag)}</td>
        <td class="wide">{last}</td>
      </tr>
      {sentences.length > 0 && (
        <tr class="sentences">
          <td colSpan={6}>
            {sentences.map((line, i) => (
              <Sentence key={i} line={line} />
            ))}
          </td>
        </tr>
      )}
      {isOpen && (
        <tr>
          <td colSpan={6}>
            {label !== null && (
              <p>
                {name} {label}
              </p>
            )}
            <p class="narrow">{[role, topicNames, last].filter(Boolean).join(' · ')}</p>
            <Details client={client} />
          </td>
        </tr>
      )}
    </>
  )
}

function Details({ client }: { client: ClientSummary }) {
  const { filter, story, exchange, sentences } = client
  // A sentence states where a consumer started, also if the capture does not show it.
  const findings = client.findings.filter(({ rule }) => rule !== 'at-end' || sentences.length === 0)
  const requests = { filter: filter ?? undefined, routine: 'show' }
  return (
    <>
      <p class="links">
        {filter === null ? (
          'No recent requests were captured for it.'
        ) : (
          <a href={linkTo(['inspector'], requests)}>All requests</a>
        )}
        {story !== null && (
          <a href={linkTo(['inspector', exchange!], requests)}>
            <InlineMarkdown text={story.text} />
          </a>
        )}
      </p>
      <Findings findings={findings} />
    </>
  )
}
