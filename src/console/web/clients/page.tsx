import type { ClientSummary, ClientsOverview } from '../../clients/clients.js'
import { get, useQuery } from '../api.js'
import { EmptyState, ErrorAlert, InlineMarkdown, Tag } from '../components/display.js'
import { Findings } from '../components/findings.js'
import { CaptureGaps } from '../inspector/capture.js'
import type { PageProps } from '../location.js'
import { linkTo } from '../location.js'
import { Problems } from './problems.js'
import { GroupLinks } from './warnings.js'

const POLL_MS = 2000

/** Lists the problems, then the clients with their recent activity and diagnostics. */
export function ClientsPage({ about }: PageProps) {
  const { value, error } = useQuery(
    (signal) => get<ClientsOverview>('api/clients', { signal }),
    [],
    POLL_MS,
  )
  if (value === undefined) return error ? <ErrorAlert error={error} /> : null
  const { clients, brokers, gaps, left, isCut } = value
  return (
    <>
      {error && <ErrorAlert error={error} />}
      <Problems overview={value} />
      <CaptureGaps gaps={gaps} />
      {clients.length > 0 && (
        <>
          <div class="clients-head">
            <h2>Clients</h2>
            <p>Select a client for its details.</p>
          </div>
          <ul class="client-lines" aria-label="Clients">
            {clients.map((client) => (
              <Client key={`${client.name} ${client.label}`} client={client} />
            ))}
          </ul>
          {isCut && <small>The client list is truncated.</small>}
        </>
      )}
      {left.length > 0 && <EmptyGroups groups={left} />}
      {clients.length === 0 && <NoClients kafka={about.kafka} />}
      {brokers.length > 0 && <BrokerClients names={brokers} />}
    </>
  )
}

const BrokerClients = ({ names }: { names: readonly string[] }) => (
  <details>
    <summary>Client IDs of the brokers ({names.length})</summary>
    <ul>
      {names.map((name) => (
        <li key={name}>{name}</li>
      ))}
    </ul>
  </details>
)

const EmptyGroups = ({ groups }: { groups: ClientsOverview['left'] }) => (
  <>
    <h2>Groups without members</h2>
    <ul class="clients" aria-label="Groups without members">
      {groups.map(({ groupId, findings }) => (
        <li key={groupId}>
          <h3>
            <a href={linkTo(['groups', groupId])}>{groupId}</a>
          </h3>
          <Findings findings={findings} />
        </li>
      ))}
    </ul>
  </>
)

function Client({ client }: { client: ClientSummary }) {
  const { name, label, hasProblem, filter, groups, story, exchange, findings } = client
  const notes = findings.filter(({ tone }) => hasProblem || tone === 'info')
  // One of several notes would describe only one of the client's topics.
  const shown = hasProblem || notes.length === 1 ? notes[0] : (story ?? notes[0])
  const requests = { filter: filter ?? undefined, routine: 'show' }
  return (
    <li>
      <details>
        <summary>
          {hasProblem && <Tag tone="warn">problem</Tag>} <strong>{name}</strong> {label}{' '}
          <span class="activity">
            <InlineMarkdown text={shown?.text ?? 'No recent requests were attributed to it.'} />
          </span>
        </summary>
        <p class="links">
          <GroupLinks groups={groups} />
          {filter !== null && <a href={linkTo(['inspector'], requests)}>All requests</a>}
        </p>
        {story !== null && (
          <p>
            <a href={linkTo(['inspector', exchange!], requests)}>
              <InlineMarkdown text={story.text} />
            </a>
          </p>
        )}
        <Findings findings={findings} />
      </details>
    </li>
  )
}

const NoClients = ({ kafka }: { kafka: string }) => (
  <EmptyState title="No recent client requests">
    <p>
      Connect a client to <code>{kafka}</code>. This page shows its activity and, if it receives no
      records, the reason.
    </p>
    <p>
      If your client is already running, restart it to capture its requests from the start. If it
      still does not appear, check its bootstrap address. For a quick test, run{' '}
      <code>kcat -b {kafka} -L</code>
    </p>
    <p>
      New to Kafka? Start with the <a href={linkTo(['reference', 'labs'])}>labs</a>, or watch the{' '}
      <a href={linkTo(['diagram'])}>live picture</a> of this cluster while you send a sample record:{' '}
      <code>samsa records produce greetings hello --bootstrap {kafka}</code>
    </p>
  </EmptyState>
)
