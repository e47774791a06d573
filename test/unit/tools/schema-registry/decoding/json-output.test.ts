import { t } from '#tap'
import { JsonOutput } from '../../../../../src/tools/schema-registry/decoding/json-output.ts'
import { Random } from '../../../../support/schema-registry/json/random.ts'
import {
  randomBytes,
  randomDouble,
  randomInteger,
  randomText,
  times,
} from '../../../../support/schema-registry/random-scalars.ts'

function written(write: (output: JsonOutput) => unknown): JsonOutput {
  const output = new JsonOutput()
  write(output)
  return output
}

const textOf = (write: (output: JsonOutput) => unknown): string => written(write).text()

t.test('strings are written as by JSON.stringify', async (t) => {
  const random = new Random(1)
  const texts = times(1000, () => randomText(random))
  const stringOf = (bytes: Buffer, isLatin1: boolean): string =>
    textOf((output) => output.string(bytes, 0, bytes.length, isLatin1))
  t.strictSame(
    texts.filter((text) => stringOf(Buffer.from(text), false) !== JSON.stringify(text)),
    [],
  )
  const binary = times(1000, () => randomBytes(random, random.below(12)))
  t.strictSame(
    binary.filter((bytes) => stringOf(bytes, true) !== JSON.stringify(bytes.toString('latin1'))),
    [],
  )
})

t.test('Base64 is written as by Node', async (t) => {
  const bytes = randomBytes(new Random(3), 300)
  for (const end of [1, 2, 3, 4, 5, 300])
    t.equal(
      textOf((output) => output.base64(bytes, 1, end)),
      `"${bytes.toString('base64', 1, end)}"`,
    )
})

t.test('numbers are exact, and have their shortest form', async (t) => {
  const random = new Random(2)
  const integers = times(3000, () => Number(randomInteger(random, 64))).filter(Number.isSafeInteger)
  t.strictSame(
    integers.filter((value) => textOf((output) => output.integer(value)) !== String(value)),
    [],
  )
  const doubles = times(5000, () => randomDouble(random)).filter(
    (each) => Math.abs(each) < 1e38 && Math.fround(each) !== 0,
  )
  t.strictSame(
    doubles.filter((value) => textOf((output) => output.float(value, 'double')) !== String(value)),
    [],
  )
  const shortest = (float: number): string =>
    String(
      times(9, (i) => Number(float.toPrecision(i + 1))).find((each) => Math.fround(each) === float),
    )
  t.strictSame(
    doubles
      .map(Math.fround)
      .filter((value) => textOf((output) => output.float(value, 'float')) !== shortest(value)),
    [],
  )
  const special = [0, -0, Number.NaN, -Infinity]
  t.strictSame(
    special.map((value) => textOf((output) => output.float(value, 'double'))),
    ['0', '-0.0', '"NaN"', '"-Infinity"'],
  )
})

t.test('only a short unquoted number is read back', async (t) => {
  const numberIn = (json: string): number => written((output) => output.ascii(json)).shortNumber()
  for (const json of ['0', '-12.05', '999999999999999', '0.0000012345678'])
    t.equal(numberIn(json), Number(json))
  for (const json of ['"1"', '1e+21', '9007199254740991', 'null', '[1]'])
    t.ok(Number.isNaN(numberIn(json)), json)
})
