// @tools namespaces curl jq zsh fish kafka
// @weight 2
// @timeout 900

import { chmodSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { t } from '#tap'
import { snippetsOf } from '../support/doc-snippets.ts'
import { run } from '../support/run.ts'
import { MAIN } from '../support/samsa-command.ts'
import { batchOf } from '../support/storage/storage-fixture.ts'
import { temporaryDirectory } from '../support/teardown.ts'
import { pairs } from '../support/wire/frames.ts'
import { pcapngOf } from '../support/wire/pcap.ts'

const PAGE = 'docs/guides/study/decode.md'

t.test('the examples print the documented output', async (t) => {
  const directory = temporaryDirectory(t)
  const command = join(directory, 'samsa')
  writeFileSync(command, `#!/bin/sh\nexec '${process.execPath}' '${MAIN}' "$@"\n`)
  chmodSync(command, 0o755)
  const log = join(directory, 'samsa-data/orders-0')
  mkdirSync(log, { recursive: true })
  writeFileSync(join(log, '00000000000000000000.log'), batchOf(['tea']))
  const segments = [...pairs(1)].slice(0, 20).map(({ request }, connection) => {
    return { connection, isRequest: true, bytes: request }
  })
  writeFileSync(join(directory, 'capture.pcapng'), pcapngOf(segments))

  const snippets = snippetsOf(PAGE, readFileSync(PAGE, 'utf8'))
  for (const [index, { at, language, code }] of snippets.entries()) {
    if (language !== 'sh') continue
    const env = { PATH: `${directory}${delimiter}${process.env.PATH}` }
    const ended = await run('sh', ['-c', code], { env, cwd: directory })
    t.equal(ended.code, 0, `${at}: ${ended.stderr}`)
    const output = snippets[index + 1]
    if (output?.language === 'text') t.equal(ended.stdout.trim(), output.code.trim(), at)
  }
})
