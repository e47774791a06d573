import { t } from '#tap'
import type { ClientsOverview } from '../../../../../src/tools/console/clients/clients.ts'
import type { GroupsOverview } from '../../../../../src/tools/console/groups/overview.ts'
import type { DiagnosedGroup } from '../../../../../src/tools/console/groups/routes.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { ControlFixture } from '../../../../support/harness/control/control-fixture.ts'
import { ShareMember } from '../../../../support/share-member.ts'
import type { Teardown } from '../../../../support/teardown.ts'

const GROUP = 'workers'

async function start(t: Teardown, reset = 'earliest') {
  const control = await ControlFixture.start(t, {
    clock: 'virtual',
    seed: {
      topics: { jobs: { partitions: 1, records: [{ value: 'a' }, { value: 'b' }] } },
      shareGroups: { [GROUP]: { configs: { 'share.auto.offset.reset': reset } } },
    },
  })
  const member = async (name: string) => {
    const member = new ShareMember(control.fixture.client(name), GROUP, `${name}-id`, ['jobs'])
    await member.join()
    return member
  }
  const request = async <T>(path: string): Promise<T> =>
    (await control.request('GET', `/console/api/${path}`)).body as T
  const findingsOf = async (name: string) => {
    const { clients } = await request<ClientsOverview>('clients')
    return clients.find((each) => each.name === name)!.findings.map(({ text }) => text)
  }
  return { control, member, request, findingsOf }
}

t.test('lists a share group with its members and record states', async (t) => {
  const { control, member, request, findingsOf } = await start(t)
  const [fast, slow] = [await member('fast'), await member('slow')]
  await slow.fetch()
  await fast.fetch()
  await control.broker.clock.advance('12s')

  const { groups } = await request<GroupsOverview>('groups')
  assertMatch(t, groups, [{ groupId: GROUP, type: 'share', members: 2, topics: ['jobs'] }])
  t.match(groups[0]!.finding?.text, /^slow has held 2 records for 12 s without acknowledging/)
  assertMatch(t, await findingsOf('fast'), [
    /^fast is idle: all remaining records are acquired by slow/,
  ])
  assertMatch(t, await findingsOf('slow'), [/^slow has held 2 records.* lock expires in 18 s/])

  await slow.acknowledge({ topic: 'jobs', first: 0 })
  while ((await control.broker.shareGroup(GROUP).lag()) > 0) {
    await control.broker.faults.expireLocks(GROUP)
    await fast.fetch()
  }
  const group = await request<DiagnosedGroup>(`groups/${GROUP}`)
  assertMatch(t, group.partitions, [{ topic: 'jobs', partition: 0, committed: 1, lag: 0 }])
  assertMatch(t, group.findings, [
    { text: /^One record was delivered 5 times without being accepted/ },
  ])
  const { records } = await request<{ records: unknown[] }>(`groups/${GROUP}/records`)
  assertMatch(t, records, [
    { offset: 1, state: 'archived', deliveryCount: 5, value: 'b' },
    { offset: 0, state: 'acknowledged', value: 'a' },
  ])
})

t.test('explains why a share group that started at the end is idle', async (t) => {
  const { control, member, request, findingsOf } = await start(t, 'latest')
  const late = await member('late')
  await late.fetch()
  assertMatch(t, await findingsOf('late'), [
    /^The group's start offset is the end of `jobs-0`.*share\.auto\.offset/,
  ])

  const plan = { topic: 'jobs', to: 'earliest' }
  const { body } = await control.request('POST', `/console/api/groups/${GROUP}/plan`, plan)
  assertMatch(t, body, { steps: [{ topic: 'jobs', partition: 0, from: null, to: 0 }] })
  const reset = { ...body, steps: [{ partition: 0, from: null, to: 0 }] }
  const refused = await control.request('POST', `/console/api/groups/${GROUP}/reset`, reset)
  t.match(refused.body.error?.message, /Stop them first: late/)
  await late.leave()
  const done = await control.request('POST', `/console/api/groups/${GROUP}/reset`, reset)
  t.equal(done.status, 200)
  const { partitions, findings } = await request<DiagnosedGroup>(`groups/${GROUP}`)
  assertMatch(t, partitions, [{ committed: 0, lag: 2 }])
  assertMatch(t, findings, [{ text: /^The group has no members, and a lag of 2/ }])
})

t.test('a share group that has accepted all records did not start at the end', async (t) => {
  const { control, member, findingsOf } = await start(t)
  const first = await member('first')
  await first.fetch()
  await first.acknowledge({ topic: 'jobs', first: 0, last: 1 })
  // A restart also discards the history of the deliveries in a broker without test features.
  await control.broker.restart()
  await (await member('next')).fetch()
  t.notMatch((await findingsOf('next')).join(), /start offset/)
})
