import { t } from '#tap'
import { parseProperties } from '../../../../src/protocol/java/properties.ts'

t.test('a properties file is read as Java reads it', async (t) => {
  const text = [
    '# a comment',
    '! another',
    '',
    'a=1',
    'b : 2',
    '  c   3  ',
    'd=x\\',
    '    y',
    'e\\=f=g\\u00e9\\t.',
    'empty=',
    'alone',
    'path=C:\\\\data',
    'a=4',
  ].join('\r\n')
  t.strictSame(
    [...parseProperties(text)],
    [
      ['a', '4'],
      ['b', '2'],
      ['c', '3  '],
      ['d', 'xy'],
      ['e=f', 'gé\t.'],
      ['empty', ''],
      ['alone', ''],
      ['path', 'C:\\data'],
    ],
  )
  t.throws(() => parseProperties('a=\\u12'), SyntaxError)
})
