// @tools npm python uv
// @weight 2
// @timeout 1800

import { dirname } from 'node:path'
import { t } from '#tap'
import { released } from '../release/built.ts'
import { cloneOf, documented, projectWith, shell } from './project.ts'

const ACTIVATE = 'python3 -m venv .venv; . .venv/bin/activate'
const FILES = {
  '.gitignore': '.venv\n',
  'test_shop.py': `def test_order(samsa_isolated):
    samsa_isolated.produce("orders", "tea")
    assert samsa_isolated.records("orders")[0]["value"] == "tea"
`,
}

t.test('pip installs the kit from a git URL, and again from the frozen requirements', async (t) => {
  const project = projectWith(t, FILES)
  // pip 23 rejects a frozen URL without a host.
  const install = (await documented('python', 'pip freeze')).replace('file://', 'file://localhost')
  await shell(project, `${ACTIVATE}; ${install}`)
  const script = `${ACTIVATE}; ${await documented('python', 'pip install -r')}`
  t.match(await shell(await cloneOf(t, project), script), /1 passed/)
})

t.test('uv adds the kit from a git URL', async (t) => {
  const env = { PATH: `${process.env.PATH}:${process.env.SAMSA_TEST_UV}` }
  const project = projectWith(t, FILES)
  await shell(project, `uv init --bare --name shop; ${await documented('python', 'uv add')}`, env)
  t.match(await shell(await cloneOf(t, project), 'uv run pytest', env), /1 passed/)
})

t.test('a project with committed wheels needs no Node', async (t) => {
  const requirements = await documented('python', './wheels/')
  const project = projectWith(t, { ...FILES, 'requirements.txt': requirements })
  await shell(project, `cp -r '${dirname(await released('python'))}' wheels`)
  const script = `${ACTIVATE}; PATH=$PWD/.venv/bin; ${await documented('python', 'pip install -r')}`
  t.match(await shell(await cloneOf(t, project), script), /1 passed/)
})
