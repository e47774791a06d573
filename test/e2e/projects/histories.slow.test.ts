// @timeout 1800

// Generates histories of two repositories, one of them with two worktrees, and checks the promises of `samsa up` after each step.
import * as fc from 'fast-check'
import { type Test, t } from '#tap'
import { freePort } from '../../support/ports.ts'
import { BRANCHES, type Branch, EDITS, type Edit } from './checkout.ts'
import { Machine } from './machine.ts'
import { World } from './world.ts'

const { PROJECT_HISTORIES = '3', PROJECT_HISTORIES_SEED = '1' } = process.env

const ACTIONS = [
  'up',
  'up',
  'up',
  'up',
  'produce',
  'produce',
  'archive',
  'archive',
  'archive',
  'confirm',
  'control',
  'control',
  'losePort',
  'parallel',
  'down',
  'downInOtherShell',
  'fresh',
  'interrupt',
  'failStart',
  'killBroker',
  'killUp',
  'loseState',
  'override',
  'upgrade',
  'purge',
  'waitEightDays',
] as const

interface Step {
  /** The index of `a`, `b` or `w`. */
  readonly project: number
  readonly branch: Branch | undefined
  readonly edits: readonly Edit[]
  readonly action: (typeof ACTIONS)[number]
  readonly isNested: boolean
}

const steps = fc.array<Step>(
  fc.record({
    project: fc.constantFrom(0, 0, 0, 1, 2, 2),
    branch: fc.constantFrom(undefined, undefined, undefined, 'keeping', ...BRANCHES),
    edits: fc.subarray([...EDITS], { maxLength: 2 }),
    action: fc.constantFrom(...ACTIONS),
    isNested: fc.boolean(),
  }),
  { minLength: 4, maxLength: 16, size: 'max' },
)

const step = (action: Step['action'], rest: Partial<Step> = {}): Step => ({
  project: 0,
  branch: undefined,
  edits: [],
  action,
  isNested: true,
  ...rest,
})

/** The port of the two worktrees: a fixed one, that of the other repository, or `port: 0`. */
const PORTS = ['own', 'shared', 'free'] as const

async function runHistory(
  t: Test,
  ports: (typeof PORTS)[number],
  history: readonly Step[],
): Promise<void> {
  await using machine = new Machine(t)
  const port = await freePort()
  machine.defaultPort = await freePort()
  const first = { own: await freePort(), shared: port, free: 0 }[ports]
  const world = new World(machine, [first, port], 'keeping')
  // The alias leads to the second project's port.
  machine.write({ 'samsa/brokers.properties': `default=localhost:${port}` })
  // The last steps show the records that a stopped broker has.
  const end = [step('up'), step('up', { branch: 'keeping' })]
  for (const [number, each] of [step('up'), ...history, ...end].entries()) {
    const project = world.projects[each.project]!
    if (each.branch !== undefined) world.checkOut(project, each.branch)
    for (const edit of each.edits) world.edit(project, edit)
    try {
      await world[each.action](project, each.isNested ? `${project.name}/src` : project.name)
      await world.checkPromises()
    } catch (error) {
      throw new Error(`step ${number} (${each.action}): ${(error as Error).message}`, {
        cause: error,
      })
    }
  }
}

const EXAMPLES: Readonly<Record<string, readonly Step[]>> = {
  'edited records': [step('produce'), step('up', { edits: ['record', 'row', 'offset'] })],
  'other seeds': [
    step('up', { edits: ['config', 'schema', 'topic'] }),
    step('down', { edits: ['config', 'schema', 'topic'] }),
  ],
  'expired records': [
    step('confirm', { branch: 'expiring' }),
    step('produce'),
    step('waitEightDays'),
  ],
  'an interrupted seed': [step('interrupt', { project: 1 }), step('up', { project: 1 })],
  "a purge beside another project's broker": [
    step('up', { project: 1 }),
    step('produce', { project: 1 }),
    step('down'),
    step('purge'),
  ],
  'old records on a branch with retention': [step('archive'), step('up', { branch: 'expiring' })],
  'old records on a branch without the file': [
    step('archive'),
    step('up', { branch: 'fileless' }),
    step('produce'),
    step('down'),
  ],
  'a failed restart': [step('produce'), step('interrupt'), step('failStart', { edits: ['row'] })],
  'lost state': [step('downInOtherShell'), step('up'), step('loseState')],
  'parallel and killed commands': [
    step('killBroker'),
    step('parallel'),
    step('killUp', { edits: ['row'] }),
  ],
  'a worktree': [
    step('up', { project: 2 }),
    step('override', { project: 2 }),
    step('produce', { project: 2, isNested: false }),
    step('purge', { project: 2 }),
  ],
  'an override on a branch without the file': [
    step('override'),
    step('produce', { branch: 'fileless' }),
  ],
  'control commands beside the running worktree': [
    step('produce'),
    step('control', { project: 2 }),
  ],
  'another release': [step('upgrade')],
  'a fresh start of another release': [step('upgrade', { project: 1 }), step('fresh')],
  'a kill after a purge': [step('produce'), step('purge'), step('killBroker')],
}

for (const [name, history] of Object.entries(EXAMPLES)) {
  t.test(name, (t) => t.resolves(runHistory(t, 'own', history)))
}

t.test('two worktrees with "port: 0" keep their addresses and their records', (t) =>
  t.resolves(
    runHistory(t, 'free', [
      step('up', { project: 2 }),
      step('produce'),
      step('produce', { project: 2 }),
      step('control', { project: 2 }),
      step('fresh'),
      step('losePort', { project: 2 }),
      step('killBroker'),
      step('control'),
    ]),
  ),
)

t.test('generated histories keep the promises', async (t) => {
  const options = { numRuns: Number(PROJECT_HISTORIES), seed: Number(PROJECT_HISTORIES_SEED) }
  const histories = await fc.sample(fc.tuple(fc.constantFrom(...PORTS), steps), {
    ...options,
    plugins: [fc.unbiased()] as never[],
  })
  // Each step starts processes, so shrinking would exceed the test's timeout.
  for (const [index, [ports, history]] of histories.entries()) {
    await t.test(`history ${index} of seed ${options.seed}`, (t) =>
      t.resolves(runHistory(t, ports, history), 'the promises hold', { ports, history }),
    )
  }
})
