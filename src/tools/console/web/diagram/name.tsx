/** Number of characters that fit in every label. */
const SHORT_LENGTH = 10

/** Draws a name on one line. If it does not fit, the places where it differs from its peers stay visible. */
export function Name({ text, peers }: { text: string; peers: readonly string[] }) {
  const letters = [...text]
  const others =
    letters.length > SHORT_LENGTH ? [...new Set(peers)].filter((peer) => peer !== text) : []
  const forks = [...new Set(others.map((peer) => commonLength(letters, [...peer])))]
  const reach = forks.filter((at) => at > 0).length > 1 ? 1 : 2
  const parts: { text: string; isKept: boolean }[] = []
  for (const [at, letter] of letters.entries()) {
    const isKept = forks.some((fork) => fork > 0 && at >= fork - reach && at < fork + 2 * reach)
    if (parts.at(-1)?.isKept === isKept) parts.at(-1)!.text += letter
    else parts.push({ text: letter, isKept })
  }
  return (
    <span class="dg-shortened">
      {parts.map((part, at) => (
        <span key={at} class={part.isKept || part.text.length < 4 ? undefined : 'dg-elidable'}>
          {part.text}
        </span>
      ))}
    </span>
  )
}

const commonLength = (a: readonly string[], b: readonly string[]): number =>
  [...a, ''].findIndex((letter, at) => letter !== b[at])
