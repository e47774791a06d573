import { addressText } from '../../../../env/net/address-text.ts'
import { pause, systemClock } from '../../../../env/time/clock.ts'
import { ErrorCode, KafkaError } from '../../../../protocol/errors.ts'
import { LOST_QUORUM_TEXT } from '../../../admin/quorum.ts'
import { type ClusterClient, UnreachableError } from '../../../cluster-client/cluster-client.ts'
import { fetchMetadata } from '../../../cluster-client/metadata.ts'
import type { BrokerDiagnosis } from '../../../console/clients/routes.ts'
import { REACTION_MS } from '../../../diagnostics/diagnosis/checks/failed-requests.ts'
import type { CommandTarget } from '../../../diagnostics/diagnosis/evidence/evidence.ts'
import { gatherEvidence } from '../../../diagnostics/diagnosis/evidence/evidence.ts'
import {
  type Diagnosis,
  diagnose,
  EMPTY_DIAGNOSIS,
} from '../../../diagnostics/diagnosis/report/diagnose.ts'
import { listProblems, type Problem } from '../../../diagnostics/diagnosis/report/problems.ts'
import { ADVERTISED_CONTROLLER } from '../../../diagnostics/diagnosis/rules/cluster.ts'
import {
  about,
  CLUSTER,
  finding,
  type SubjectFinding,
} from '../../../diagnostics/diagnosis/rules/finding.ts'
import { CONSOLE_PATH } from '../../../embedded/control/endpoint.ts'
import type { CommandContext, CommandOutput } from '../../context/command.ts'
import { readClientConfig } from '../../context/command-config.ts'
import { controlUrl, hasControlUrl } from '../../context/control-client.ts'
import { bootstrapAddresses } from '../../discovery/bootstrap.ts'
import type { BrokerRecord } from '../../discovery/broker-record.ts'
import { resolveControlToken } from '../../discovery/control-token.ts'
import { findBrokerByConsole } from '../../discovery/local-brokers.ts'
import { describeChanges } from '../../discovery/project-changes.ts'
import { paintFor } from '../../terminal/paint.ts'
import { terminalColumns } from '../../terminal/terminal.ts'
import { diagnosisLines } from './lines.ts'
import type { DoctorCall } from './options.ts'
import { connectionError, describeServer } from './probes.ts'
import { select } from './selection.ts'

const TIMEOUT_MS = 30_000
const ROUNDING_MS = 10
const SELECTOR_KINDS = ['client', 'group', 'topic'] as const
const ONLY_VISIBLE = 'Topics and groups that this user may not describe are not visible.'
const ADMIN_ONLY =
  'No samsa console was found for this address, so only the rules that need admin requests were applied. Clients, failed requests, loops and expired sessions are not visible. For a samsa broker in a container or with --port 0, pass its console port with --control.'

interface DoctorReport extends Diagnosis {
  /** `admin` if the diagnosis could only use admin requests. */
  readonly source: 'broker' | 'admin'
}

export async function runDoctor(call: DoctorCall): Promise<CommandOutput> {
  // An option comes before the variable.
  const environment = call.value('bootstrap') === undefined ? call.environment : {}
  const usesControl = hasControlUrl(call.value('control'), environment)
  const selectors = SELECTOR_KINDS.flatMap((kind) =>
    call.values(kind).map((name) => ({ kind, name })),
  )
  const diagnoseOnce = async () =>
    select(usesControl ? await diagnoseByUrl(call) : await diagnoseByAddress(call), selectors)
  let report = await diagnoseOnce()
  const waitMs = remainingReactionMs(report)
  if (waitMs > 0) {
    await pause(systemClock, waitMs)
    report = await diagnoseOnce()
  }
  if (report.problems.length > 0) call.setExitCode?.(1)
  const isComplete = call.has('all') || selectors.length > 0
  const width = call.isTerminal ? terminalColumns() : Number.POSITIVE_INFINITY
  const paint = paintFor(call.isTerminal, call.environment)
  return { json: report, lines: diagnosisLines(report, { isComplete, width, paint }) }
}

/** A new failure is not yet a problem, because a client can recover from it, as by registering a schema. */
function remainingReactionMs({ problems, recentFailures }: Diagnosis): number {
  if (problems.length > 0) return 0
  const unresolved = recentFailures.filter(({ isResolved }) => !isResolved)
  // Ages are rounded, and a timer can fire early.
  return Math.max(0, ...unresolved.map(({ ageMs }) => REACTION_MS + ROUNDING_MS - ageMs))
}

/** The advertised addresses are not probed, because the broker's clients can be in another network. */
async function diagnoseByUrl(call: CommandContext): Promise<DoctorReport> {
  const url = `${controlUrl(call.value('control'), call.environment)}${CONSOLE_PATH}/`
  const broker = await findBrokerByConsole(url, call.environment)
  const found = await fetchDiagnosis(
    broker?.state.consoleUrl ?? url,
    call,
    commandTarget(call, call.value('bootstrap')),
  )
  if (found === undefined)
    throw new Error(`no samsa console with a diagnosis is reachable at ${url}`)
  const { brokers, isQuorumLost, ...diagnosis } = found
  const problems = [...(await outages([], isQuorumLost)), ...diagnosis.problems]
  return withProjectNote({ source: 'broker', ...diagnosis, problems }, broker)
}

async function diagnoseByAddress(call: CommandContext): Promise<DoctorReport> {
  const config = call.value('command-config')
  const given =
    call.value('bootstrap') ?? (config && readClientConfig(config).get('bootstrap.servers'))
  const { bootstrap, broker } = await call.target(given)
  const addresses = bootstrapAddresses(bootstrap)
  const url = broker?.state.consoleUrl
  const target = commandTarget(call, given || bootstrap)
  const found = url === undefined ? undefined : await fetchDiagnosis(url, call, target)
  if (found !== undefined) {
    const { brokers, isQuorumLost, ...diagnosis } = found
    const problems = [...(await outages(brokers, isQuorumLost)), ...diagnosis.problems]
    return withProjectNote({ source: 'broker', ...diagnosis, problems }, broker)
  }
  try {
    return withProjectNote(await diagnoseWithAdminRequests(call, target), broker)
  } catch (error) {
    const server = error instanceof UnreachableError && (await describeServer(addresses[0]!))
    throw server ? new Error(server, { cause: error }) : error
  }
}

/** The commands in remedies connect as this one does. */
function commandTarget(call: CommandContext, bootstrap?: string): CommandTarget {
  const commandConfig = call.value('command-config')
  return { ...(bootstrap && { bootstrap }), ...(commandConfig && { commandConfig }) }
}

function withProjectNote(report: DoctorReport, broker: BrokerRecord | undefined): DoctorReport {
  const changes = broker === undefined ? [] : describeChanges(broker.state)
  if (changes.length === 0) return report
  const note = about(CLUSTER, finding('differs-from-project', changes.join('. ')))
  return { ...report, notes: [...listProblems([note]), ...report.notes] }
}

/** Returns undefined if no console responds. */
async function fetchDiagnosis(
  consoleUrl: string,
  call: CommandContext,
  target: CommandTarget,
): Promise<BrokerDiagnosis | undefined> {
  const { origin, searchParams } = new URL(consoleUrl)
  const token =
    call.value('control-token') ??
    searchParams.get('token') ??
    resolveControlToken(undefined, call.environment)
  const signal = AbortSignal.timeout(TIMEOUT_MS)
  const headers: Record<string, string> =
    token === undefined ? {} : { authorization: `Bearer ${token}` }
  const query = String(new URLSearchParams({ ...target }))
  const response = await fetch(`${origin}${CONSOLE_PATH}/api/diagnosis?${query}`, {
    headers,
    signal,
  }).catch(() => undefined)
  if (signal.aborted)
    throw new Error(`the console at ${origin} did not respond within ${TIMEOUT_MS} ms`)
  if (response === undefined || response.status === 404) return undefined
  if (response.status === 401) {
    throw new Error(
      `the console at ${origin} requires a token: pass the one from its URL with --control-token`,
    )
  }
  const body = Object(await response.json().catch(() => undefined))
  if (body.error?.message)
    throw new Error(`the diagnosis at ${origin} failed: ${body.error.message}`)
  return Array.isArray(body.problems) ? body : undefined
}

async function diagnoseWithAdminRequests(
  call: CommandContext,
  target: CommandTarget,
): Promise<DoctorReport> {
  const { brokers } = await call.kafka()
  const isQuorumLost = (await call.describeLostQuorum()) !== undefined
  const problems = [...(await outages(brokers.addresses, isQuorumLost))]
  if (problems.length === 0) problems.push(...(await advertisedControllers(brokers)))
  if (problems.length > 0) {
    const reason = isQuorumLost ? 'the controller quorum is unavailable' : 'a broker is unreachable'
    const limitations = [`Groups and topics were not checked, because ${reason}.`]
    return { source: 'admin', ...EMPTY_DIAGNOSIS, problems, limitations }
  }
  const evidence = await gatherEvidence({
    target,
    brokers,
    wallMs: systemClock.now(),
    nowMs: systemClock.monotonicMs(),
  })
  const diagnosis = await diagnose(evidence)
  return {
    source: 'admin',
    ...diagnosis,
    limitations: [ONLY_VISIBLE, ADMIN_ONLY, ...diagnosis.limitations],
  }
}

/** Reports the brokers whose advertised addresses do not serve Metadata requests. */
async function advertisedControllers(brokers: ClusterClient): Promise<readonly Problem[]> {
  const findings: SubjectFinding[] = []
  for (const broker of brokers.addresses) {
    const error = await fetchMetadata({ client: brokers.broker(broker.nodeId) }, []).catch((e) => e)
    if (!(error instanceof KafkaError) || error.code !== ErrorCode.UNSUPPORTED_VERSION) continue
    const text = `Broker ${broker.nodeId} advertises ${addressText(broker)}, which serves no Metadata requests.`
    const found = about(CLUSTER, finding('unreachable-broker', text))
    findings.push({ ...found, advice: ADVERTISED_CONTROLLER })
  }
  return listProblems(findings)
}

/** Reports a lost quorum, and the brokers that are unreachable at their advertised addresses. */
export async function outages(
  brokers: BrokerDiagnosis['brokers'],
  isQuorumLost: boolean,
): Promise<readonly Problem[]> {
  const errors = await Promise.all(brokers.map(connectionError))
  // Without a quorum, a stopped broker stays in the metadata. Wrong addresses would affect all brokers.
  const rule = isQuorumLost && errors.includes(undefined) ? 'no-quorum' : 'unreachable-broker'
  const findings = isQuorumLost
    ? [finding('no-quorum', `For DescribeQuorum, ${LOST_QUORUM_TEXT}.`)]
    : []
  for (const [i, broker] of brokers.entries()) {
    if (errors[i] === undefined) continue
    const text = `Broker ${broker.nodeId} advertises ${addressText(broker)}, which this machine cannot reach: ${errors[i]}.`
    findings.push(finding(rule, text))
  }
  return listProblems(findings.map((each) => about(CLUSTER, each)))
}
