import { render } from 'preact'
import { App } from './app.js'
import { escapeRenderedText } from './rendered-text.js'

escapeRenderedText()
render(<App />, document.getElementById('app')!)
