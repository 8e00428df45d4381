# Recorded answers of a model, for tests. You may edit them. To record missing answers, run the tests with TRIAD_RECORD=1.
- system: You read files.
  asked: Read all.
  answer: ""
  calls:
    - tool: read
      input:
        n: 1
        text: ""
  tokensIn: 11
  tokensOut: 3
- system: You read files.
  asked: Read all.
  after:
    - tool: read
      input:
        n: 1
        text: ""
      result: |-
        line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line 
        [The result goes on for 1975 more characters, which are not shown. Ask for a smaller part of it.]
  answer: ""
  calls:
    - tool: read
      input:
        n: 2
        text: ""
  tokensIn: 11
  tokensOut: 3
- system: You read files.
  asked: Read all.
  after:
    - tool: read
      input:
        n: 1
        text: ""
      result: |-
        line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line 
        [The result goes on for 1975 more characters, which are not shown. Ask for a smaller part of it.]
    - tool: read
      input:
        n: 2
        text: ""
      result: |-
        line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line 
        [The result goes on for 1975 more characters, which are not shown. Ask for a smaller part of it.]
  answer: ""
  calls:
    - tool: read
      input:
        n: 3
        text: ""
  tokensIn: 11
  tokensOut: 3
- system: You read files.
  asked: Read all.
  after:
    - tool: read
      input:
        n: 1
        text: ""
      result: |-
        line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line 
        [The result goes on for 1975 more characters, which are not shown. Ask for a smaller part of it.]
    - tool: read
      input:
        n: 2
        text: ""
      result: |-
        line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line 
        [The result goes on for 1975 more characters, which are not shown. Ask for a smaller part of it.]
    - tool: read
      input:
        n: 3
        text: ""
      result: |-
        line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line 
        [The result goes on for 1975 more characters, which are not shown. Ask for a smaller part of it.]
  answer: ""
  calls:
    - tool: read
      input:
        n: 4
        text: ""
  tokensIn: 11
  tokensOut: 3
- system: You read files.
  asked: Read all.
  after:
    - tool: read
      input:
        n: 1
        text: ""
      result: |-
        line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line 
        [The result goes on for 1975 more characters, which are not shown. Ask for a smaller part of it.]
    - tool: read
      input:
        n: 2
        text: ""
      result: |-
        line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line 
        [The result goes on for 1975 more characters, which are not shown. Ask for a smaller part of it.]
    - tool: read
      input:
        n: 3
        text: ""
      result: |-
        line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line 
        [The result goes on for 1975 more characters, which are not shown. Ask for a smaller part of it.]
    - tool: read
      input:
        n: 4
        text: ""
      result: |-
        line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line 
        [The result goes on for 1975 more characters, which are not shown. Ask for a smaller part of it.]
  answer: ""
  calls:
    - tool: read
      input:
        n: 5
        text: ""
  tokensIn: 11
  tokensOut: 3
- system: You read files.
  asked: Read all.
  after:
    - tool: read
      input:
        n: 1
        text: ""
      result: |-
        line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of 
        [The result goes on for 3607 more characters, which are not shown. Ask for a smaller part of it.]
    - tool: read
      input:
        n: 2
        text: ""
      result: |-
        line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line 
        [The result goes on for 1975 more characters, which are not shown. Ask for a smaller part of it.]
    - tool: read
      input:
        n: 3
        text: ""
      result: |-
        line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line 
        [The result goes on for 1975 more characters, which are not shown. Ask for a smaller part of it.]
    - tool: read
      input:
        n: 4
        text: ""
      result: |-
        line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line 
        [The result goes on for 1975 more characters, which are not shown. Ask for a smaller part of it.]
    - tool: read
      input:
        n: 5
        text: ""
      result: |-
        line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line 
        [The result goes on for 1975 more characters, which are not shown. Ask for a smaller part of it.]
  answer: ""
  calls:
    - tool: read
      input:
        n: 6
        text: ""
  tokensIn: 11
  tokensOut: 3
- system: You read files.
  asked: Read all.
  after:
    - tool: read
      input:
        n: 1
        text: ""
      result: |-
        line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of file 1 line of 
        [The result goes on for 3607 more characters, which are not shown. Ask for a smaller part of it.]
    - tool: read
      input:
        n: 2
        text: ""
      result: |-
        line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of file 2 line of 
        [The result goes on for 3607 more characters, which are not shown. Ask for a smaller part of it.]
    - tool: read
      input:
        n: 3
        text: ""
      result: |-
        line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line of file 3 line 
        [The result goes on for 1975 more characters, which are not shown. Ask for a smaller part of it.]
    - tool: read
      input:
        n: 4
        text: ""
      result: |-
        line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line of file 4 line 
        [The result goes on for 1975 more characters, which are not shown. Ask for a smaller part of it.]
    - tool: read
      input:
        n: 5
        text: ""
      result: |-
        line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line of file 5 line 
        [The result goes on for 1975 more characters, which are not shown. Ask for a smaller part of it.]
    - tool: read
      input:
        n: 6
        text: ""
      result: |-
        line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line of file 6 line 
        [The result goes on for 1975 more characters, which are not shown. Ask for a smaller part of it.]
  answer: done
  tokensIn: 11
  tokensOut: 3
