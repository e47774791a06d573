import { terms } from '../../../protocol-reference/terms.ts'
import { linkTo } from '../location.ts'

/** Longest first, so that `consumer group` takes precedence over `consumer`. */
const NAMES = Object.keys(terms).sort((a, b) => b.length - a.length)
const CODE_OR_TERM = new RegExp(`(\`[^\`]*\`|\\b(?:${NAMES.join('|')})(?:e?s)?\\b)`, 'i')

/**
 * Renders text in which backticks mark inline code, and links the first use of each glossary term, other than
 * `except`, to its definition.
 */
export function GlossaryText({ text, except }: { text: string; except?: string }) {
  const linked = new Set([except])
  const pieces = text.split(CODE_OR_TERM).map((piece, i) => {
    if (i % 2 === 0) return piece
    if (piece.startsWith('`')) return <code key={i}>{piece.slice(1, -1)}</code>
    const term = NAMES.find((name) => piece.toLowerCase().startsWith(name.toLowerCase()))!
    if (linked.has(term)) return piece
    linked.add(term)
    return (
      <a
        key={i}
        class="term"
        href={linkTo(['reference', 'terms'], { term })}
        title={terms[term]!.replaceAll('`', '')}
      >
        {piece}
      </a>
    )
  })
  return <>{pieces}</>
}
