import { t } from '#tap'
import { apis } from '../../../../src/protocol/apis.ts'
import { apiTexts } from '../../../../src/tools/protocol-reference/apis.ts'
import { fieldPaths, keyOf, sharedTexts } from '../../../../src/tools/protocol-reference/fields.ts'
import { messageReference } from '../../../../src/tools/protocol-reference/index.ts'
import { messageTexts, otherMessages } from '../../../../src/tools/protocol-reference/messages.ts'
import { allMessages } from '../../../support/protocol/all-messages.ts'

const others = Object.values(otherMessages).flat()

t.test('every message and field is documented, with no unused text', async (t) => {
  for (const { name, fields } of others) {
    const reference = await messageReference(name)
    t.ok(reference?.purpose, name)
    const undocumented = Object.entries(reference?.fields ?? {}).filter(([, text]) => text === '')
    t.strictSame(undocumented, [], `fields of ${name} without a text`)
    const own = messageTexts[name]?.fields ?? {}
    const used = new Set(fieldPaths(fields).map((path) => keyOf(own, path)))
    const unused = Object.keys(own).filter((key) => !used.has(key))
    t.strictSame(unused, [], `texts without a field in ${name}`)
  }
  const names = others.map(({ name }) => name)
  t.strictSame(
    Object.keys(messageTexts).filter((name) => !names.includes(name)),
    [],
  )
})

t.test('no protocol message is omitted', (t) => {
  const known = new Set([
    ...others,
    ...[...apis.values()].flatMap((api) => [api.request, api.response]),
  ])
  t.strictSame(
    allMessages.filter((message) => !known.has(message)).map(({ name }) => name),
    [],
  )
  t.end()
})

t.test('every part of a record is documented', async (t) => {
  const batch = await messageReference('RecordBatch')
  t.match(batch?.fields['records.headers.key'], /name/)
  t.ok((await messageReference('LegacyMessage'))?.fields.crc)
  t.equal(await messageReference('NoSuchMessage'), undefined)
})

t.test('texts that several messages share are used', async (t) => {
  const used = new Set<string | undefined>()
  for (const { name, request, response } of apis.values()) {
    const texts = apiTexts[name]!
    for (const [own, { fields }] of [
      [texts.request, request],
      [texts.response, response],
    ] as const) {
      for (const path of fieldPaths(fields))
        if (!keyOf(own, path)) used.add(keyOf(sharedTexts, path))
    }
  }
  for (const { name, fields } of others) {
    const own = messageTexts[name]!.fields
    for (const path of fieldPaths(fields)) if (!keyOf(own, path)) used.add(keyOf(sharedTexts, path))
  }
  t.strictSame(
    Object.keys(sharedTexts).filter((key) => !used.has(key)),
    [],
  )
})
