import { shellQuote } from '../../util/shell-quote.js'
import type { BrokerState } from '../discovery/broker-record.js'
import { otherOwnerOf, ownerOf } from '../discovery/ownership.js'
import { describeIgnoredFiles, findProject } from '../discovery/project-discovery.js'
import type { Target } from '../discovery/target.js'

/** Reports the choices of a broker and a user that a command's caller may not expect. */
export class TargetGuard {
  #hasReportedProject = false

  constructor(
    private readonly notify: (message: string) => void,
    private readonly deletesData: boolean,
  ) {}

  /** @throws Error if the command could delete the data of another project */
  checkProject({ bootstrap, isExplicit, broker, isReached }: Target): void {
    if (isExplicit || this.#hasReportedProject) return
    for (const sentence of describeIgnoredFiles()) this.notify(`warning: ${sentence}`)
    const state = isReached ? broker?.state : undefined
    const owner = state && ownerOf(state)
    const fact = `the broker at ${bootstrap} belongs to ${owner?.text}`
    if (state !== undefined && otherOwnerOf(state) !== undefined) {
      if (this.deletesData) {
        throw new Error(
          `${fact}, so nothing was changed. If you mean that broker, add -b ${shellQuote(bootstrap)}`,
        )
      }
      this.notify(`${fact}, not to this one`)
    } else if (this.deletesData && owner !== undefined) {
      this.notify(`the target was ${bootstrap}, the broker of ${owner.text}`)
    } else if (this.deletesData && findProject() !== undefined) {
      this.notify(`the target was ${bootstrap}, which is not a broker of this project`)
    }
    this.#hasReportedProject = true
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
