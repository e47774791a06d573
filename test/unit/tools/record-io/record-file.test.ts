import { t } from '#tap'
import { recordFile } from '../../../../src/tools/record-io/read/record-file.ts'

async function values(content: string | Buffer, options: object = {}): Promise<string[]> {
  const found: string[] = []
  const source = recordFile(Buffer.from(content), 't.csv', () => 't', {
    advise: String,
    ...options,
  })
  for await (const chunk of source()) found.push(...chunk.map(({ record }) => `${record.value}`))
  return found
}

t.test('an event keeps its spaces, unless the header row is padded', async (t) => {
  t.strictSame(await values('a,b\r\n x ,"y "\r\n'), ['{"a":" x ","b":"y "}'])
  t.strictSame(await values('a, b\nx, y\n'), ['{"a":"x","b":"y"}'])
  t.strictSame(await values('key,value\nx, y\n'), ['y'])
})

t.test('the option columns renames columns, and skips those with an empty name', async (t) => {
  const options = { columns: 'id,,fare,', firstRow: 'header' }
  t.strictSame(await values('ID,A,Fare,B\n1,x,5,y\n', options), ['{"id":"1","fare":"5"}'])
  await t.rejects(values('id,,fare\n1,x,5\n'), /has data in unnamed column 2/)
})

t.test('a negative timestamp is rejected with the reason', async (t) => {
  await t.rejects(values('a,at\nx,-5\n', { timestampField: 'at' }), /cannot be negative/)
})

t.test('an Avro schema that cannot be registered fails the first pass', async (t) => {
  const sized = (text: string) => String.fromCharCode(2 * text.length) + text
  const schema = '{"type":"enum","name":"Job$.A","symbols":["X"]}'
  const sync = 's'.repeat(16)
  const file = `Obj\x01\x02${sized('avro.schema')}${sized(schema)}\0${sync}\x02${sized('\0')}${sync}`
  await t.rejects(values(file), /cannot be registered.*--skip-schemas/)
  t.strictSame(await values(file, { decodesAvro: true }), ['"X"'])
})

t.test('unusual column names remain a header', async (t) => {
  for (const [header, ...rows] of [
    ['user,role', 'admin,admin', 'user,viewer'],
    ['customer,active', 'ann,active', 'bob,active', 'cy,inactive', 'di,active'],
    ['/id,/name,/url', '1,a,/x/a', '2,b,/y/b'],
    ['host,/var,/home', 'web,/dev/sda1,/dev/sda2', 'db,/dev/sdb1,/dev/sdb2'],
  ]) {
    const [first] = await values([header, ...rows].join('\n'))
    t.equal(first!.match(/[^"]+(?=":)/g)!.join(), header)
  }
})

t.test('a first row with numbers that may be names needs the option firstRow', async (t) => {
  for (const [header, ...rows] of [
    ['service,50%,95%', 'api,12,40'],
    ['model,64,128,256', 'phone,699,799,899'],
    ['hotel,5,4,3,2,1', 'Ritz,80,13,2,1,0', 'Inn,9,8,7,7,2'],
    ['endpoint,200,404', '/a,10,2', '/b,7,1'],
    // pandas writes its index in an unnamed column.
    [',0', '0,5', '1,7'],
  ]) {
    const text = [header, ...rows].join('\n')
    await t.rejects(values(text), /can be column names or data/, text)
    const [first] = await values(text, { firstRow: 'header' })
    t.equal(first!.replace(/:"[^"]*"|[{}"]/g, ''), header)
  }
})

t.test('a first row that resembles the others stops an import', async (t) => {
  for (const rows of [
    'ann,active,DE bob,active,DE cy,active,DE di,active,DE',
    'u1,ann u2,bob',
    'ann,true bob,false',
    'Ritz,80,13,2 Inn,9,8,2',
    '/a,10,2 /b,7,1',
    ',3 ,5 a,7',
  ]) {
    await t.rejects(values(rows.replaceAll(' ', '\n')), /looks like data/, rows)
  }
})
