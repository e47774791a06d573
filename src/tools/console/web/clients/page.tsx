import { shellQuote } from '../../../../util/shell-quote.ts'
import type { ClientsOverview } from '../../clients/clients.ts'
import { get, useQuery } from '../api.ts'
import { EmptyState, ErrorAlert, InlineMarkdown, Pending } from '../components/display.tsx'
import { CaptureGaps } from '../inspector/capture.tsx'
import type { PageProps } from '../location.ts'
import { linkTo } from '../location.ts'
import { ClientTable, OtherClients } from './client-table.tsx'
import { RecentFailures } from './failures.tsx'
import { Notes, Problems } from './problems.tsx'

const POLL_MS = 2000

/** Lists the problems, then the clients with their recent activity and diagnostics. */
export function ClientsPage({ about }: PageProps) {
  const { value, error } = useQuery(
    (signal) => get<ClientsOverview>('api/clients', { signal }),
    [],
    POLL_MS,
  )
  if (value === undefined) return <Pending error={error} />
  const { clients, brokers, gaps, isCut } = value
  return (
    <>
      {error && <ErrorAlert error={error} />}
      <Problems overview={value} />
      <Notes notes={value.notes} />
      <CaptureGaps gaps={gaps} />
      {clients.length > 0 && (
        <>
          <div class="clients-head">
            <h2>Clients</h2>
            <p>Select a client for its details.</p>
          </div>
          <ClientTable clients={clients} />
          {isCut && <small>The client list is truncated.</small>}
        </>
      )}
      <OtherClients lines={value.otherClients} />
      {value.activity.length > 0 &&
        value.hints.map(({ text }) => (
          <p key={text}>
            <InlineMarkdown text={text} />
          </p>
        ))}
      {clients.length === 0 && <NoClients kafka={about.kafka} />}
      <RecentFailures failures={value.recentFailures} />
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

const NoClients = ({ kafka }: { kafka: string }) => (
  <EmptyState title="No recent client requests">
    <p>
      Connect a client to <code>{kafka}</code>. This page shows its activity and, if it receives no
      records, the reason.
    </p>
    <p>If your client is already running, check its bootstrap address.</p>
    <p>
      New to Kafka? Start with the <a href={linkTo(['reference', 'labs'])}>labs</a>, or watch the{' '}
      <a href={linkTo(['diagram'])}>live picture</a> of this cluster while you send a sample record:{' '}
      <code>samsa produce greetings hello --bootstrap {shellQuote(kafka)}</code>
    </p>
  </EmptyState>
)
