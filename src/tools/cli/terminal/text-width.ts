import { eastAsianWidth } from 'get-east-asian-width'

/** An emoji of several code points, which is displayed as one wide character. */
const EMOJI_SEQUENCE = /\p{Emoji}(?:\uFE0F|\p{Emoji_Modifier}|\u200D\p{Extended_Pictographic})+/gu
/** Combining marks, format characters, and the vowels and final consonants of decomposed Hangul. */
const ZERO_WIDTH = /[\p{Mn}\p{Me}\p{Cf}\u1160-\u11FF\uD7B0-\uD7FF]/gu

/** Returns the number of terminal columns that text without control characters takes. */
export function textWidth(text: string): number {
  if (!/[^ -~]/.test(text)) return text.length
  let width = 0
  for (const character of text.replace(EMOJI_SEQUENCE, '  ').replace(ZERO_WIDTH, '')) {
    width += eastAsianWidth(character.codePointAt(0)!)
  }
  return width
}

/** Appends spaces until the text fills this number of terminal columns. */
export const padEnd = (text: string, width: number): string =>
  width === 0 ? text : text + ' '.repeat(Math.max(0, width - textWidth(text)))
