// @timeout 600

import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { runCommand } from '../../../src/tools/cli/run.ts'
import { NodeProcesses } from '../../support/node-processes.ts'
import { freePorts } from '../../support/ports.ts'
import { Samsa, samsa } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'

t.test('a node that is configured as a voter can be removed from the cluster', async (t) => {
  const directory = temporaryDirectory(t)
  const nodes = await NodeProcesses.in(directory, t, { roles: 'broker,controller' })
  await nodes.startAll()
  await nodes.kill(3)
  const environment = { SAMSA_BOOTSTRAP: nodes.bootstrap.slice(0, 2).join() }
  const run = (name: string, ...args: string[]) => runCommand(name, args, environment)
  const brokers = async () => JSON.parse((await run('brokers', '--json'))[0]!).brokers.length
  const output = await run('brokers', 'remove', '3')
  t.equal(output[0], 'removed broker 3 from the cluster')
  t.match(output[1], /^it is still a voter: remove it from controller\.quorum\.voters/)

  for (const id of [1, 2]) {
    await nodes.kill(id, 'SIGTERM')
    const file = join(directory, `${id}.properties`)
    writeFileSync(file, readFileSync(file, 'utf8').replace(/,3@[\d.:]+/, ''))
    await nodes.start(id)
    await until(async () => (await brokers()) === 2, 'both brokers')
  }
  t.ok(await run('topics', 'create', 'orders'), 'the two remaining voters form a quorum')
})

t.test('removing a node that would rejoin is reported', async (t) => {
  const directory = temporaryDirectory(t)
  const ports = await freePorts(4)
  const [client, controller] = [0, 2].map((at) => (id: number) => `127.0.0.1:${ports[at + id - 1]}`)
  const config = (id: number, joins: boolean) => {
    const lines = [
      'process.roles=broker,controller',
      `node.id=${id}`,
      `controller.quorum.bootstrap.servers=${controller!(1)}`,
      `controller.quorum.auto.join.enable=${joins}`,
      'controller.listener.names=CONTROLLER',
      `listeners=PLAINTEXT://${client!(id)},CONTROLLER://${controller!(id)}`,
      `log.dirs=${id}`,
    ]
    writeFileSync(join(directory, `${id}.properties`), lines.join('\n'))
    return ['--config', `${id}.properties`, '--cluster-id', 'c2Ftc2EtdGVzdC1jbHVzdA']
  }
  const start = async (id: number, joins: boolean) => {
    const node = new Samsa(t, directory, ['start', ...config(id, joins)])
    await node.ready(60_000)
    return node
  }
  const waitForJoins = (node: Samsa, times: number) =>
    until(
      () => node.logged.filter(({ msg }) => /joined the voter set/.test(`${msg}`)).length >= times,
    )
  const remove = () => runCommand('brokers', ['remove', '2'], { SAMSA_BOOTSTRAP: client!(1) })
  await samsa(t, directory, 'format', '--standalone', ...config(1, false))
  await start(1, false)
  const autoJoining = await start(2, true)
  await waitForJoins(autoJoining, 1)
  t.match((await remove())[1], /^it is running with controller\.quorum\.auto\.join\.enable=true/)
  await waitForJoins(autoJoining, 2)

  await autoJoining.kill('SIGKILL')
  const notJoining = await start(2, false)
  t.strictSame(await remove(), ['removed broker 2 from the cluster'])
  await notJoining.kill('SIGKILL')
  t.ok(await runCommand('topics', ['create', 'orders'], { SAMSA_BOOTSTRAP: client!(1) }))
})
