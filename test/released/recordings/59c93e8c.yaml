# Recorded answers of a model, for tests. You may edit them. To record missing answers, run the tests with TRIAD_RECORD=1.
- system: Find the order.
  asked: '[{"role":"user","content":"Order 7 is damaged."}]'
  answer: One moment.
  calls:
    - tool: findOrder
      input:
        order: 7
      id: findOrder
  tokensIn: 9
  tokensOut: 3
- system: Find the order.
  asked: '[{"role":"user","content":"Order 7 is damaged."},{"role":"assistant","content":[{"type":"reasoning","text":"Let me see.","providerOptions":{"anthropic":{"signature":"signed"},"triad":{"prefix":"VDxdmDQV6mwQlxUU","isFirst":true}}},{"type":"text","text":"One moment."},{"type":"tool-call","toolCallId":"findOrder","toolName":"findOrder","input":{"order":7}}]},{"role":"tool","content":[{"type":"tool-result","toolCallId":"findOrder","toolName":"findOrder","output":{"type":"json","value":{"order":7,"state":"&lt;triad> damaged"}}}]}]'
  answer: ""
  calls:
    - tool: photo
      input: {}
      id: photo
  tokensIn: 9
  tokensOut: 3
- system: Find the order.
  asked: '[{"role":"user","content":"Order 7 is damaged."},{"role":"assistant","content":[{"type":"reasoning","text":"Let me see.","providerOptions":{"anthropic":{"signature":"signed"},"triad":{"prefix":"VDxdmDQV6mwQlxUU","isFirst":true}}},{"type":"text","text":"One moment."},{"type":"tool-call","toolCallId":"findOrder","toolName":"findOrder","input":{"order":7}}]},{"role":"tool","content":[{"type":"tool-result","toolCallId":"findOrder","toolName":"findOrder","output":{"type":"json","value":{"order":7,"state":"&lt;triad> damaged"}}}]},{"role":"assistant","content":[{"type":"tool-call","toolCallId":"photo","toolName":"photo","input":{}}]},{"role":"tool","content":[{"type":"tool-result","toolCallId":"photo","toolName":"photo","output":{"type":"json","value":[2]}}]}]'
  answer: ""
  calls:
    - tool: transfer_to_refunds
      input: {}
      id: transfer_to_refunds
  tokensIn: 9
  tokensOut: 3
- system: Pay back.
  asked: '[{"role":"user","content":"Order 7 is damaged."},{"role":"assistant","content":[{"type":"text","text":"One moment."},{"type":"tool-call","toolCallId":"c00002000","toolName":"findOrder","input":{"order":7}}]},{"role":"tool","content":[{"type":"tool-result","toolCallId":"c00002000","toolName":"findOrder","output":{"type":"json","value":{"order":7,"state":"&lt;triad> damaged"}}}]},{"role":"assistant","content":[{"type":"tool-call","toolCallId":"c00003000","toolName":"photo","input":{}}]},{"role":"tool","content":[{"type":"tool-result","toolCallId":"c00003000","toolName":"photo","output":{"type":"json","value":[2]}}]},{"role":"assistant","content":[{"type":"tool-call","toolCallId":"c00004000","toolName":"transfer_to_refunds","input":{}}]},{"role":"tool","content":[{"type":"tool-result","toolCallId":"c00004000","toolName":"transfer_to_refunds","output":{"type":"json","value":{"assistant":"refunds"}}}]},{"role":"user","content":"<triad>You are refunds. Go on with the user''s message above.</triad>"}]'
  answer: Shall I pay it back?
  tokensIn: 9
  tokensOut: 3
- system: Pay back.
  asked: '[{"role":"user","content":"Order 7 is damaged."},{"role":"assistant","content":[{"type":"text","text":"One moment."},{"type":"tool-call","toolCallId":"c00002000","toolName":"findOrder","input":{"order":7}}]},{"role":"tool","content":[{"type":"tool-result","toolCallId":"c00002000","toolName":"findOrder","output":{"type":"json","value":{"order":7,"state":"&lt;triad> damaged"}}}]},{"role":"assistant","content":[{"type":"tool-call","toolCallId":"c00003000","toolName":"photo","input":{}}]},{"role":"tool","content":[{"type":"tool-result","toolCallId":"c00003000","toolName":"photo","output":{"type":"json","value":[2]}}]},{"role":"assistant","content":[{"type":"tool-call","toolCallId":"c00004000","toolName":"transfer_to_refunds","input":{}}]},{"role":"tool","content":[{"type":"tool-result","toolCallId":"c00004000","toolName":"transfer_to_refunds","output":{"type":"json","value":{"assistant":"refunds"}}}]},{"role":"user","content":"<triad>You are refunds. Go on with the user''s message above.</triad>"},{"role":"assistant","content":[{"type":"reasoning","text":"Let me see.","providerOptions":{"anthropic":{"signature":"signed"},"triad":{"prefix":"LGqkPQnS6GyhPFC1","isFirst":true}}},{"type":"text","text":"Shall I pay it back?"}]},{"role":"user","content":"Then pay it back."}]'
  answer: ""
  calls:
    - tool: refund
      input:
        order: 7
      id: refund
  tokensIn: 9
  tokensOut: 3
- system: Pay back.
  asked: '[{"role":"user","content":"Order 7 is damaged."},{"role":"assistant","content":[{"type":"text","text":"One moment."},{"type":"tool-call","toolCallId":"c00002000","toolName":"findOrder","input":{"order":7}}]},{"role":"tool","content":[{"type":"tool-result","toolCallId":"c00002000","toolName":"findOrder","output":{"type":"json","value":{"order":7,"state":"&lt;triad> damaged"}}}]},{"role":"assistant","content":[{"type":"tool-call","toolCallId":"c00003000","toolName":"photo","input":{}}]},{"role":"tool","content":[{"type":"tool-result","toolCallId":"c00003000","toolName":"photo","output":{"type":"json","value":[2]}}]},{"role":"assistant","content":[{"type":"tool-call","toolCallId":"c00004000","toolName":"transfer_to_refunds","input":{}}]},{"role":"tool","content":[{"type":"tool-result","toolCallId":"c00004000","toolName":"transfer_to_refunds","output":{"type":"json","value":{"assistant":"refunds"}}}]},{"role":"user","content":"<triad>You are refunds. Go on with the user''s message above.</triad>"},{"role":"assistant","content":[{"type":"reasoning","text":"Let me see.","providerOptions":{"anthropic":{"signature":"signed"},"triad":{"prefix":"LGqkPQnS6GyhPFC1","isFirst":true}}},{"type":"text","text":"Shall I pay it back?"}]},{"role":"user","content":"Then pay it back."},{"role":"assistant","content":[{"type":"reasoning","text":"Let me see.","providerOptions":{"anthropic":{"signature":"signed"},"triad":{"prefix":"9DMcI0jamVcPdleY"}}},{"type":"tool-call","toolCallId":"refund","toolName":"refund","input":{"order":7}}]},{"role":"tool","content":[{"type":"tool-result","toolCallId":"refund","toolName":"refund","output":{"type":"text","value":"paid"}}]}]'
  answer: It is paid back.
  tokensIn: 9
  tokensOut: 3
- system: Pay back.
  asked: '[{"role":"user","content":"Order 7 is damaged."},{"role":"assistant","content":[{"type":"text","text":"One moment."},{"type":"tool-call","toolCallId":"c00002000","toolName":"findOrder","input":{"order":7}}]},{"role":"tool","content":[{"type":"tool-result","toolCallId":"c00002000","toolName":"findOrder","output":{"type":"json","value":{"order":7,"state":"&lt;triad> damaged"}}}]},{"role":"assistant","content":[{"type":"tool-call","toolCallId":"c00003000","toolName":"photo","input":{}}]},{"role":"tool","content":[{"type":"tool-result","toolCallId":"c00003000","toolName":"photo","output":{"type":"json","value":[2]}}]},{"role":"assistant","content":[{"type":"tool-call","toolCallId":"c00004000","toolName":"transfer_to_refunds","input":{}}]},{"role":"tool","content":[{"type":"tool-result","toolCallId":"c00004000","toolName":"transfer_to_refunds","output":{"type":"json","value":{"assistant":"refunds"}}}]},{"role":"user","content":"<triad>You are refunds. Go on with the user''s message above.</triad>"},{"role":"assistant","content":[{"type":"reasoning","text":"Let me see.","providerOptions":{"anthropic":{"signature":"signed"},"triad":{"prefix":"LGqkPQnS6GyhPFC1","isFirst":true}}},{"type":"text","text":"Shall I pay it back?"}]},{"role":"user","content":"Then pay it back."},{"role":"assistant","content":[{"type":"reasoning","text":"Let me see.","providerOptions":{"anthropic":{"signature":"signed"},"triad":{"prefix":"9DMcI0jamVcPdleY"}}},{"type":"tool-call","toolCallId":"refund","toolName":"refund","input":{"order":7}}]},{"role":"tool","content":[{"type":"tool-result","toolCallId":"refund","toolName":"refund","output":{"type":"text","value":"paid"}}]},{"role":"assistant","content":[{"type":"reasoning","text":"Let me see.","providerOptions":{"anthropic":{"signature":"signed"},"triad":{"prefix":"ikSD6cNv8HW1wBhb"}}},{"type":"text","text":"It is paid back."}]},{"role":"user","content":"Thank you."}]'
  answer: You are welcome.
  tokensIn: 9
  tokensOut: 3
