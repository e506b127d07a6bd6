/** What PDF.js uses without a polyfill of its own, and Chrome 109 lacks. */

import 'core-js/modules/es.array-buffer.transfer-to-fixed-length.js';
import 'core-js/modules/es.promise.with-resolvers.js';
