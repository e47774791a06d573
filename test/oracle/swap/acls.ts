import { ApiKey } from '../../../src/protocol/api-keys.ts'
import type { Body, Session } from '../../support/requests/session.ts'
import type { ReportProblem } from './workload.ts'

const [ANY, TOPIC, GROUP, PREFIXED, READ, ALLOW] = [1, 2, 3, 4, 3, 3]

/** Checks the previous broker's ACLs, then creates two and deletes one. */
export class Acls {
  #round = 0

  async round(session: Session, reportProblem: ReportProblem): Promise<void> {
    await this.#check(session, reportProblem)
    this.#round++
    const rules = [TOPIC, GROUP].map((type) => aclOf(type, this.#round))
    const creations = rules.map(({ patternType, ...rest }) => ({
      ...rest,
      resourcePatternType: patternType,
    }))
    const { results } = await session.requestUnrecorded(ApiKey.CreateAcls, 3, { creations })
    const filters = [filterOf(aclOf(GROUP, this.#round - 1))]
    const { filterResults } = await session.requestUnrecorded(ApiKey.DeleteAcls, 3, { filters })
    for (const { errorCode, errorMessage } of [...results, ...filterResults]) {
      if (errorCode !== 0)
        reportProblem(`ACL change failed with error ${errorCode}: ${errorMessage}`)
    }
    await this.#check(session, reportProblem)
  }

  /** Expects the topic ACLs of all rounds, and the group ACL of the latest round. */
  async #check(session: Session, reportProblem: ReportProblem): Promise<void> {
    const rounds = Array.from({ length: this.#round }, (_, index) => index + 1)
    const kept = rounds.map((round) => aclOf(TOPIC, round))
    if (this.#round > 0) kept.push(aclOf(GROUP, this.#round))
    const expected = sorted(kept)
    const all = filterOf({ resourceType: ANY, resourceName: null, patternType: ANY })
    // The broker applies the controller's changes asynchronously.
    const until = ({ resources }: Body) => sorted(resources.flatMap(aclsOf)) === expected
    const { resources } = await session.requestUnrecorded(ApiKey.DescribeAcls, 3, all, { until })
    const found = sorted(resources.flatMap(aclsOf))
    if (found !== expected) reportProblem(`ACLs are ${found}, expected ${expected}`)
  }
}

const aclOf = (resourceType: number, round: number) => ({
  resourceType,
  resourceName: `round-${round}`,
  patternType: PREFIXED,
  principal: `User:CN=${round},O=a:b`,
  host: '0:0:0:0:0:0:0:1',
  operation: READ,
  permissionType: ALLOW,
})

const filterOf = (pattern: {
  resourceType: number
  resourceName: string | null
  patternType: number
}) => ({
  resourceTypeFilter: pattern.resourceType,
  resourceNameFilter: pattern.resourceName,
  patternTypeFilter: pattern.patternType,
  principalFilter: null,
  hostFilter: null,
  operation: ANY,
  permissionType: ANY,
})

const aclsOf = ({ acls, ...pattern }: Body) => acls.map((acl: Body) => ({ ...pattern, ...acl }))

const sorted = (acls: readonly object[]): string =>
  acls
    .map((acl) => JSON.stringify(acl))
    .sort()
    .join()
