import { shellQuote } from '../../../util/shell-quote.ts'
import type { BrokerState } from '../discovery/broker-record.ts'
import { findLockedDirectory } from '../discovery/data-directory.ts'
import { otherOwnerOf } from '../discovery/ownership.ts'
import {
  describeIgnoredFiles,
  findProject,
  findProjectData,
} from '../discovery/project-discovery.ts'
import type { Target } from '../discovery/target.ts'

export type DataEffect = 'reads' | 'writes' | 'deletes'

/** Reports the choices of a broker and a user that a command's caller may not expect. */
export class TargetGuard {
  #hasReportedProject = false
  private readonly notify: (message: string) => void
  private readonly effect: DataEffect

  constructor(notify: (message: string) => void, effect: DataEffect) {
    this.notify = notify
    this.effect = effect
  }

  /** @throws Error if the command could change the data of another broker than the project's */
  async checkProject({ bootstrap, isExplicit, broker, isReached }: Target): Promise<void> {
    if (isExplicit || this.#hasReportedProject) return
    for (const sentence of describeIgnoredFiles()) this.notify(`warning: ${sentence}`)
    const address = `-b ${shellQuote(bootstrap)}`
    const state = isReached ? broker?.state : undefined
    const owner = state && otherOwnerOf(state, this.effect === 'deletes')
    if (owner !== undefined) {
      const fact = `the broker at ${bootstrap} belongs to ${owner.text}`
      if (this.effect !== 'reads')
        throw new Error(`${fact}, so nothing was changed. If you mean that broker, add ${address}`)
      this.notify(`${fact}, not to this one`)
    } else if (state === undefined && (await this.#needsOwnBroker())) {
      throw new Error(
        `this project's broker is not running, so nothing was changed. Start it with samsa up. If you mean another broker on its port, add ${address}`,
      )
    }
    this.#hasReportedProject = true
  }

  /** A project can get its broker from Compose, which samsa cannot tell from another project's. */
  async #needsOwnBroker(): Promise<boolean> {
    const project = this.effect === 'deletes' ? findProject() : undefined
    if (project === undefined) return false
    const data = findProjectData(project.directory)
    return data === undefined || (await findLockedDirectory(data)) === undefined
  }

  /** Call this when the command uses a local broker's first login. */
  checkLogin({ logins, isLoginRestricted }: BrokerState): void {
    const [first, second] = logins ?? []
    if (first === undefined || !isLoginRestricted) return
    const advice =
      second === undefined
        ? 'For full access, add it to the setting super.users'
        : `To run as ${second.user}, add --command-config ${shellQuote(second.properties)}`
    this.notify(
      `this command runs as ${first.user ?? 'ANONYMOUS'}, and sees only what the ACLs allow that user. ${advice}`,
    )
  }
}
