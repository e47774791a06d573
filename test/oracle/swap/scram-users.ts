import { ApiKey } from '../../../src/protocol/api-keys.ts'
import type { Session } from '../../support/requests/session.ts'
import type { ReportProblem } from './workload.ts'

const MECHANISMS = [1, 2]
const MIN_ITERATIONS = 4096

/** Checks the previous broker's SCRAM user, then replaces it with a new one. */
export class ScramUsers {
  #round = 0

  async round(session: Session, reportProblem: ReportProblem): Promise<void> {
    const { results } = await session.requestUnrecorded(ApiKey.DescribeUserScramCredentials, 0, {
      users: null,
    })
    const found = results.map(({ user, credentialInfos }: ScramUser) => [user, credentialInfos])
    const expected = this.#round === 0 ? [] : [[userOf(this.#round), this.#infos()]]
    if (JSON.stringify(found) !== JSON.stringify(expected)) {
      reportProblem(`users: ${JSON.stringify(found)}, not ${JSON.stringify(expected)}`)
    }
    const deletion = { name: userOf(this.#round), mechanism: MECHANISMS[this.#round % 2] }
    const deletions = this.#round === 0 ? [] : [deletion]
    this.#round++
    const upsertion = {
      name: userOf(this.#round),
      ...this.#infos()[0],
      salt: Buffer.from('salt'),
      saltedPassword: Buffer.alloc(64, this.#round),
    }
    const changes = { deletions, upsertions: [upsertion] }
    const altered = await session.requestUnrecorded(ApiKey.AlterUserScramCredentials, 0, changes)
    for (const { user, errorCode, errorMessage } of altered.results) {
      if (errorCode !== 0)
        reportProblem(`altering user ${user} failed with error ${errorCode}: ${errorMessage}`)
    }
  }

  #infos() {
    const iterations = MIN_ITERATIONS + this.#round
    return [{ mechanism: MECHANISMS[this.#round % 2], iterations }]
  }
}

interface ScramUser {
  readonly user: string
  readonly credentialInfos: readonly object[]
}

const userOf = (round: number): string => `user-${round}`
