/** Maximum length of a name or a message in the history. Topic names are shorter. */
const MAX_TEXT_LENGTH = 300

/** Truncates a client's text. It is copied, because a substring would retain the whole string. */
export const bounded = (text: string): string =>
  text.length > MAX_TEXT_LENGTH ? [...text.slice(0, MAX_TEXT_LENGTH)].join('') : text
