import { spawn } from 'node:child_process'
import { createInterface } from 'node:readline'
import type { MemberCommand } from '../../support/clients/group-member.ts'
import { kill } from '../../support/clients/java.ts'

/** Each group is named after its `auto.offset.reset`. */
export const GROUPS = ['latest', 'earliest'] as const
export type Group = (typeof GROUPS)[number]

/**
 * A program with one consumer of `orders` per group. It reads the commands `start GROUP`, `stop GROUP` and
 * `flush GROUP`, and prints `done` after each. Its handlers print `GROUP VALUE`.
 */
export class Recorder {
  readonly received: Record<Group, string[]> = { latest: [], earliest: [] }
  readonly #child
  readonly #lines

  constructor({ command, args }: MemberCommand, bootstrap: string, pace: string) {
    this.#child = spawn(command, [...args, bootstrap, pace], { stdio: ['pipe', 'pipe', 'inherit'] })
    this.#lines = createInterface({ input: this.#child.stdout })[Symbol.asyncIterator]()
  }

  /** Runs a command, and collects the values that were handled before it completed. */
  async send(command: 'start' | 'stop' | 'flush', group: Group): Promise<void> {
    this.#child.stdin.write(`${command} ${group}\n`)
    for (;;) {
      const { done, value: line } = await this.#lines.next()
      if (done) throw new Error('The recorder has exited')
      if (line === 'done') return
      const [name, value] = line.split(' ')
      this.received[name as Group].push(value!)
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return kill(this.#child)
  }
}
