// Decides which failed requests of the schema registry are problems.

import { aclName } from '../../../../security/acl/acl-codes.ts'
import {
  isRegistration,
  type RegistryDenial,
  type RegistryFailure,
} from '../../history/registry-history.ts'
import { ago, type Evidence, PROBLEM_MS } from '../evidence/evidence.ts'
import { about, clientSubject, finding, type SubjectFinding } from '../rules/finding.ts'
import type { RuleName } from '../rules/rules.ts'
import { type ListedFailure, REACTION_MS } from './failed-requests.ts'
import { aclsFor, deniedResource } from './missing-acls.ts'

/** The User-Agent of samsa's commands, which report their errors themselves. */
const COMMAND = 'samsa-command'
const INVALID_SCHEMA = 42201
/** A correct client tests for these settings and subjects. */
const LOOKUP_ROUTES = /^\/(config|mode|compatibility)\b|\/metadata$/

export function* failedRegistryRequests(evidence: Evidence): Iterable<SubjectFinding> {
  const hasDeclaredAcls = evidence.histories?.some((each) => each.hasDeclaredAcls)
  for (const failure of failuresOf(evidence)) {
    const { client, method, route, status, errorCode, subject, count, sinceMs, lastMs } = failure
    if (failure.isResolved || evidence.nowMs - lastMs >= PROBLEM_MS) continue
    if (mayRecover(failure) && evidence.nowMs - sinceMs < REACTION_MS) continue
    const resource = resourceOf(failure)
    const when = `${count > 1 ? `${count} times, last ` : ''}${ago(evidence, lastMs)}`
    const { denial } = failure
    const facts = { subject, acls: denial && aclsFor(denial.principal, denial), hasDeclaredAcls }
    const text = `${method} ${route} from client ${client}${resource ? ` for ${resource}` : ''} failed with HTTP ${status}, error code ${errorCode} (${when})${denial ? `: ${denialText(denial)}` : ''}.`
    yield about(clientSubject(client), finding(ruleOf(failure), text, { facts }))
  }
}

export const listRegistryFailures = (evidence: Evidence): readonly ListedFailure[] =>
  failuresOf(evidence)
    .filter((failure) => !(failure.isResolved && mayRecover(failure)))
    .map((failure) => ({
      client: failure.client,
      api: `${failure.method} ${failure.route}`,
      error: `HTTP ${failure.status}`,
      resource: resourceOf(failure) ?? null,
      detail: failure.denial
        ? denialText(failure.denial)
        : `schema registry error ${failure.errorCode}`,
      count: failure.count,
      ageMs: Math.max(0, Math.round(evidence.nowMs - failure.lastMs)),
      isConnected: false,
      isResolved: failure.isResolved,
    }))

const denialText = (denial: RegistryDenial): string =>
  `${denial.principal} is denied ${aclName('operation', denial.operation)} on ${deniedResource(denial)}`

/** Whether the registry has recently received a request. */
export const hasRegistryClient = ({ histories = [], nowMs }: Evidence): boolean =>
  histories.some(({ registry }) => nowMs - registry.lastMs < PROBLEM_MS)

export const hasRegistryFailure = (evidence: Evidence): boolean =>
  failuresOf(evidence).some(({ lastMs }) => evidence.nowMs - lastMs < PROBLEM_MS)

/** Newest first. */
const failuresOf = ({ histories = [], sinceMs = -Infinity }: Evidence): RegistryFailure[] =>
  histories
    .flatMap(({ registry }) => registry.failures)
    .filter((each) => each.lastMs >= sinceMs && each.client !== COMMAND && !isLookup(each))
    .reverse()

const isLookup = ({ status, method, route }: RegistryFailure): boolean =>
  status === 404 &&
  (method === 'DELETE' ||
    LOOKUP_ROUTES.test(route) ||
    (method === 'GET' && route.endsWith('{subject}/versions')))

/** Whether the usual next step of a client ends the failure: a registration, or a request with its password. */
const mayRecover = ({ status, id }: RegistryFailure): boolean =>
  status === 401 || (status === 404 && id === undefined)

function ruleOf(failure: RegistryFailure): RuleName {
  const { status, denial } = failure
  if (denial !== undefined) return 'not-authorized'
  if (status === 404) return 'missing-schema'
  const isRejected =
    (status === 409 || failure.errorCode === INVALID_SCHEMA) && isRegistration(failure)
  return isRejected ? 'rejected-schema' : 'failed-registry-request'
}

function resourceOf({ id, subject }: RegistryFailure): string | undefined {
  if (id !== undefined) return `schema id ${id}`
  return subject && `subject ${subject}`
}
