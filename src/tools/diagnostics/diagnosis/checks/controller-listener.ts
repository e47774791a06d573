import { addressText } from '../../../../env/net/address-text.ts'
import { ApiKey } from '../../../../protocol/api-keys.ts'
import { listed } from '../../../../util/format.ts'
import type { ConnectionHistory } from '../../history/connection-history.ts'
import { ago, type Evidence, PROBLEM_MS } from '../evidence/evidence.ts'
import { COMMAND_CLIENT_ID, clientName, isDefaultClientId } from '../evidence/history-view.ts'
import { ADVERTISED_CONTROLLER } from '../rules/cluster.ts'
import { about, CLUSTER, clientSubject, finding, type SubjectFinding } from '../rules/finding.ts'

/** Finds the clients on a controller listener, except admin clients, which start with DescribeCluster. */
export function* controllerClients(evidence: Evidence): Iterable<SubjectFinding> {
  const { history, metadata, nowMs } = evidence
  // A health check only opens a connection.
  const hasRequested = (each: ConnectionHistory): boolean =>
    each.lastApiKey >= 0 ||
    history.failures.some(
      ({ connection, refusal }) => connection === each && refusal === 'unsupported-version',
    )
  for (const [name, own] of Map.groupBy(history.connections, clientName)) {
    const attempts = own.filter((each) => each.controllerPort !== undefined && hasRequested(each))
    const last = attempts.toSorted((a, b) => a.openedMs - b.openedMs).at(-1)
    if (last === undefined || nowMs - (last.closedMs ?? nowMs) > PROBLEM_MS) continue
    if (attempts.some(({ succeededMs }) => succeededMs[ApiKey.DescribeCluster])) continue
    const text = `Client ${name} connected to the controller port ${last.controllerPort} (${ago(evidence, last.openedMs)}).`
    const advertised = `The brokers advertise ${listed(metadata.brokers.map(addressText))}.`
    if (metadata.brokers.some(({ port }) => port === last.controllerPort)) {
      const found = finding('unreachable-broker', `${text} ${advertised}`)
      yield { ...about(CLUSTER, found), advice: ADVERTISED_CONTROLLER }
    } else if (name !== COMMAND_CLIENT_ID && !own.some((each) => hasFoundBroker(each, last))) {
      yield about(clientSubject(name), finding('controller-listener', `${text} ${advertised}`))
    }
  }
}

/** A default client id can be another application's, unless the failed client has disconnected. */
function hasFoundBroker(other: ConnectionHistory, failed: ConnectionHistory): boolean {
  if (other.succeededMs[ApiKey.Metadata] === undefined) return false
  if (isDefaultClientId(failed.clientId)) return other.openedMs > (failed.closedMs ?? Infinity)
  return (other.closedMs ?? Infinity) > failed.openedMs
}
