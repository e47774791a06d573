import type { BrokerSnapshot, RunningBroker, TestScope } from '../../../src/index.ts'
import {
  ALL,
  type Axis,
  type Case,
  type CaseOptions,
  CHANGES,
  CLUSTER,
  type Fixture,
  GROUPS,
  LIVE,
  METADATA,
  ONE_TOPIC,
  PARTITIONS,
  type Step,
  TOPICS,
  WITH_JOURNAL,
} from './case.ts'

/** `produce` takes its records as arguments, whose number the stack limits. */
const RECORDS_PER_CALL = 1000

function api(
  member: string,
  axes: readonly Axis[],
  call: (broker: RunningBroker, fixture: Fixture) => unknown,
  options: CaseOptions = {},
): Case {
  return { entry: `api ${member}`, axes, run: (f) => call(f.broker, f), ...options }
}

async function produceAll(broker: RunningBroker, { records }: Fixture): Promise<void> {
  for (let start = 0; start < records.length; start += RECORDS_PER_CALL) {
    await broker.topic('empty').produce(...records.slice(start, start + RECORDS_PER_CALL))
  }
}

async function createEach(broker: RunningBroker, { topics, partitions }: Fixture): Promise<void> {
  await broker.createTopic('new', { partitions: partitions.length })
  for (const name of topics) await broker.createTopic(`new-${name}`)
}

let snapshot: BrokerSnapshot
const takeSnapshot: Step = async ({ broker }) => {
  snapshot = await broker.snapshot()
}
let scope: TestScope
const beginTest: Step = async ({ broker }) => {
  scope = await broker.beginTest({ reset: 'none' })
}
const changeAndReset: Step = async ({ broker }) => {
  await broker.topic('events').produce('one more')
  await broker.reset()
}
const addToEachTopic: Step = async ({ broker, topics }) => {
  for (const name of ['events', ...topics]) await broker.topic(name).produce('one more')
}

const inspectionCases = [
  api('RunningBrokers.topics', TOPICS, (b) => b.topics()),
  api('RunningBrokers.groups', GROUPS, (b) => b.groups()),
  api('RunningBrokers.transactions', GROUPS, (b) => b.transactions()),
  api('RunningBrokers.report', CLUSTER, (b) => b.report()),
  api('TopicView.partitions', PARTITIONS, (b) => b.topic('events').partitions()),
  api('TopicView.records', ONE_TOPIC, (b) => b.topic('events').records()),
  api('TopicView.count', ONE_TOPIC, (b) => b.topic('events').count()),
  api('GroupView.describe', METADATA, (b) => b.group('live').describe(), LIVE),
  api('GroupView.offsets', METADATA, (b) => b.group('billing').offsets()),
  api('GroupView.lag', ALL, (b) => b.group('group-0').lag()),
  api('ShareGroupView.records', ONE_TOPIC, (b) => b.shareGroup('workers').records()),
  api('Journal.entries', METADATA, (b) => b.journal.entries(), WITH_JOURNAL),
  api('Acls.list', TOPICS, (b) => b.acls.list()),
]

const waitCases = [
  api('RunningBrokers.waitForMessages', ONE_TOPIC, (b, f) =>
    b.waitForMessages('events', f.records.length),
  ),
  api('RunningBrokers.waitForGroup', GROUPS, (b) => b.waitForGroup('billing')),
  api('RunningBrokers.waitForAssignment', METADATA, (b) => b.waitForAssignment('live'), LIVE),
  api('RunningBrokers.waitForCommit', METADATA, (b) =>
    b.waitForCommit('billing', { topic: 'events' }),
  ),
  api('RunningBrokers.waitForProcessed', ALL, (b) => b.waitForProcessed('live'), LIVE),
  api('RunningBrokers.waitForIdle', CLUSTER, (b) => b.waitForIdle(), LIVE),
  api('RunningBrokers.waitForShareRecords', ONE_TOPIC, (b) => b.waitForShareRecords('workers')),
]

const changeCases = [
  api('RunningBrokers.createTopic', METADATA, createEach, CHANGES),
  api('TestedTopic.produce', ONE_TOPIC, produceAll, CHANGES),
  api(
    'TestedGroup.commit',
    METADATA,
    (b, f) => b.group('new').commit(f.seed.groups!.billing!.offsets),
    CHANGES,
  ),
  api(
    'TestedShareGroup.setOffsets',
    PARTITIONS,
    (b) => b.shareGroup('workers').setOffsets({ events: 1 }),
    CHANGES,
  ),
  api('Faults.rebalance', METADATA, (b) => b.faults.rebalance('live'), LIVE),
  api('Faults.redeliver', METADATA, (b) => b.faults.redeliver('live'), LIVE),
  api('Faults.fenceBroker', METADATA, async (b) => (await b.faults.fenceBroker()).stop(), CHANGES),
  api('Faults.expireLocks', PARTITIONS, (b) => b.faults.expireLocks('workers')),
]

const lifecycleCases = [
  api('startBroker', ALL, async (_, { startBroker, seed }) =>
    (await startBroker({ seed })).close(),
  ),
  api('RunningBrokers.seed', ALL, (b, f) => b.seed(JSON.parse(f.read('seed.json'))), CHANGES),
  api('RunningBrokers.reset', ALL, (b) => b.reset(), { prepare: addToEachTopic }),
  api('RunningBrokers.reset', ALL, (b) => b.reset({ keepTopics: true }), {
    ...CHANGES,
    variant: 'keepTopics',
  }),
  api('RunningBrokers.undoReset', ALL, (b) => b.undoReset(), {
    ...CHANGES,
    prepare: changeAndReset,
  }),
  api('RunningBrokers.beginTest', ALL, async (b) => (await b.beginTest()).end()),
  api('TestScope.end', CLUSTER, () => scope.end(), { prepare: beginTest }),
  api('RunningBrokers.snapshot', ALL, (b) => b.snapshot()),
  api('RunningBrokers.restore', ALL, (b) => b.restore(snapshot), { prepare: takeSnapshot }),
  api('RunningBrokers.restart', ALL, (b) => b.restart()),
]

export const API_CASES: readonly Case[] = [
  ...inspectionCases,
  ...waitCases,
  ...changeCases,
  ...lifecycleCases,
]
