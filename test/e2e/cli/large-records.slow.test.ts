import { t } from '#tap'
import { ControlClient } from '../../../src/tools/cli/context/control-client.ts'
import { Samsa } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'

const SMALL_HEAP = { NODE_OPTIONS: '--max-old-space-size=128 --max-semi-space-size=1' }

t.test('samsa records shows more records than a route would return', async (t) => {
  const directory = temporaryDirectory(t)
  const start = (line: string) => new Samsa(t, directory, line.split(' '), SMALL_HEAP)
  const broker = start('start --memory --port 0 --control-port 0 --set num.partitions=2')
  const { port } = await broker.ready()
  const [, url] = await until(() => /control API is at (\S+)\n/.exec(broker.stdout), 'the URL')
  const api = new ControlClient(url!)
  const headers = { padding: 'a'.repeat(900_000) }
  for (const partition of [0, 1]) {
    const records = Array(13).fill({ partition, value: 'v', headers })
    await api.post('/topics/t/records', { records })
  }
  await t.rejects(api.get('/topics/t/records', { from: 1, max: 11 }), { code: 'MESSAGE_TOO_LARGE' })

  const all = [0, 1].flatMap((p) => Array.from({ length: 12 }, (_, i) => `${p}:${i + 1},`))
  for (const address of [`--bootstrap localhost:${port}`, `--control ${url}`]) {
    const command = start(`records t --from 1 --num 22 --format %p:%o, ${address}`)
    t.equal(await command.ended(), 0, command.stderr)
    t.strictSame([command.stdout, command.stderr], [all.slice(0, 22).join(''), ''])
  }
})
