import { run } from '../../support/run.ts'

/** A test record: a package's name, and its fields as one line of JSON. */
export interface Package {
  readonly key: string
  readonly value: string
}

/**
 * Returns the first `count` entries of Debian's package index, from `apt-cache dumpavail`. Without apt-cache,
 * generates similar text.
 */
export async function packages(count = Number.POSITIVE_INFINITY): Promise<Package[]> {
  const index = await debianIndex()
  const paragraphs = index.split('\n\n').filter((paragraph) => paragraph.startsWith('Package: '))
  if (paragraphs.length === 0) return generatePackages(Math.min(count, 5_000))
  return paragraphs.slice(0, count).map(packageOf)
}

async function debianIndex(): Promise<string> {
  try {
    return (await run('apt-cache', ['dumpavail'])).stdout
  } catch {
    return ''
  }
}

function packageOf(paragraph: string): Package {
  const fields: Record<string, string> = {}
  // A line that starts with a space continues the previous field.
  for (const field of paragraph.split(/\n(?! )/)) {
    const colon = field.indexOf(':')
    if (colon > 0) fields[field.slice(0, colon)] = field.slice(colon + 1).trim()
  }
  return { key: fields.Package!, value: JSON.stringify(fields) }
}

const WORDS = [
  'broker',
  'lög',
  'ναι',
  'журнал',
  '日志',
  'partition',
  '🚀',
  'offset',
  'ü',
  'of',
  'a',
]

/** Generates deterministic entries, from one line to many KB long. */
function generatePackages(count: number): Package[] {
  return Array.from({ length: count }, (_, i) => {
    const length = i % 97 === 0 ? 3_000 : (i * i) % 120
    const words = Array.from({ length }, (_, j) => WORDS[(i * 7 + j * j) % WORDS.length])
    return {
      key: `package-${i}`,
      value: JSON.stringify({ Package: `package-${i}`, Description: words.join(' ') }),
    }
  })
}
