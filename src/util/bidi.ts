const BIDI_CONTROL = /\p{Bidi_Control}/gu

/** Returns the JSON escape of a UTF-16 code unit, such as `\u202e`. */
export const unicodeEscape = (character: string): string =>
  `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`

/**
 * Escapes bidirectional control characters. They are invisible and reorder the text around them, so that
 * one value can look like another. Valid JSON keeps its meaning.
 */
export const escapeBidiControls = (text: string): string =>
  text.replace(BIDI_CONTROL, unicodeEscape)
