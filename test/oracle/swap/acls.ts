import { ApiKey } from '../../../src/protocol/api-keys.js'
import type { Body, Session } from '../../support/requests/session.js'
import type { ReportProblem } from './workload.js'

const [ANY, TOPIC, GROUP, PREFIXED, READ, ALLOW] = [1, 2, 3, 4, 3, 3]

/** Rules that one broker adds, and the next one finds, and removes in part. */
export class Acls {
  #round = 0

  async round(c: Session, complain: ReportProblem): Promise<void> {
    await this.#expect(c, complain)
    this.#round++
    const rules = [TOPIC, GROUP].map((type) => aclOf(type, this.#round))
    const creations = rules.map(({ patternType, ...rest }) => ({
      ...rest,
      resourcePatternType: patternType,
    }))
    const { results } = await c.requestUnrecorded(ApiKey.CreateAcls, 3, { creations })
    const filters = [filterOf(aclOf(GROUP, this.#round - 1))]
    const { filterResults } = await c.requestUnrecorded(ApiKey.DeleteAcls, 3, { filters })
    for (const { errorCode, errorMessage } of [...results, ...filterResults]) {
      if (errorCode !== 0) complain(`an ACL can't be changed: ${errorCode}, ${errorMessage}`)
    }
    await this.#expect(c, complain)
  }

  /** All of the topics' rules, and the last one of the groups'. */
  async #expect(c: Session, complain: ReportProblem): Promise<void> {
    const rounds = Array.from({ length: this.#round }, (_, index) => index + 1)
    const kept = rounds.map((round) => aclOf(TOPIC, round))
    if (this.#round > 0) kept.push(aclOf(GROUP, this.#round))
    const expected = sorted(kept)
    const all = filterOf({ resourceType: ANY, resourceName: null, patternType: ANY })
    // A broker hears a little later of what its controller has decided.
    const until = ({ resources }: Body) => sorted(resources.flatMap(aclsOf)) === expected
    const { resources } = await c.requestUnrecorded(ApiKey.DescribeAcls, 3, all, { until })
    const found = sorted(resources.flatMap(aclsOf))
    if (found !== expected) complain(`ACLs: ${found}, not ${expected}`)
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
